// SPDX-License-Identifier: Apache-2.0
// The rule that says what an error reply means for a request.

export type Verdict =
  /** The error is the request's result. */
  | { next: 'report' }
  /** The node did not look at the request, so the error says nothing about an earlier attempt. */
  | { next: 'give up' }
  | { next: 'pause' }
  | { next: 'redirect'; slot: number; address: string; asking: boolean }
  | { next: 'correct clock'; nodeUnixMs: number }
  | { next: 'send script' }
  | { next: 'not run' }
  | { next: 'no ids' };

const SLOTS = 16384;
const TEMPORARY = new Set(['CLUSTERDOWN', 'TRYAGAIN', 'LOADING', 'NOREPLICAS', 'MASTERDOWN', 'UNBLOCKED', 'BUSY']);
const REFUSALS = new Set(['OOM', 'NOPERM', 'NOAUTH', 'WRONGPASS', 'DENIED', 'MISCONF', 'READONLY', 'EXECABORT', 'CROSSSLOT', 'NORECEIPTS']);

export function judge(message: string, isCluster: boolean): Verdict {
  // When EXEC itself is refused, the reason follows EXECABORT.
  const [code = '', first, second] = message.replace(/^EXECABORT [^:]*: (?=[A-Z]{3,} )/, '').split(' ', 3);
  if (code === 'MOVED' || code === 'ASK') {
    const slot = Number(first);
    const canFollow = isCluster && second !== undefined && Number.isInteger(slot) && slot >= 0 && slot < SLOTS;
    return canFollow ? { next: 'redirect', slot, address: second, asking: code === 'ASK' } : { next: 'give up' };
  }
  if (code === 'RECEIPTGONE' || code === 'IDAHEAD') {
    const nodeUnixMs = Number(first);
    return Number.isSafeInteger(nodeUnixMs) ? { next: 'correct clock', nodeUnixMs } : { next: 'give up' };
  }
  if (code === 'NOSCRIPT') return { next: 'send script' };
  if (code === 'NOTRUN') return { next: 'not run' };
  if (message.startsWith("ERR unknown command 'ONCE'")) return { next: 'no ids' };
  // A primary that has become a replica refuses a script's write instead of redirecting it.
  if (TEMPORARY.has(code) || (isCluster && code === 'READONLY')) return { next: 'pause' };
  return REFUSALS.has(code) || message.startsWith('EXECABORT ') ? { next: 'give up' } : { next: 'report' };
}
