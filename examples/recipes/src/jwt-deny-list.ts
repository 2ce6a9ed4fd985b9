// SPDX-License-Identifier: Apache-2.0
// A deny list for JSON Web Tokens.
//
// Keys: `revoked:JTI` exists for each revoked token, and expires with it. The keys spread over all
// shards, and the list never needs cleaning.
//
// Promise: a revoked token is refused until it has expired. Verify the signature and `exp` first.
// If `isRevoked` throws, refuse the request.
//
// Lossless mode: needed. In asynchronous mode a failover can undo the last revocations. Keep
// `maxmemory-policy noeviction`, or a full node deletes these keys.
import type { Cluster } from 'ioredis';

export interface Claims {
  jti: string;
  /** Seconds since 1970. */
  exp: number;
}

/** `skewSeconds` covers the difference between clocks, and the tolerance of your JWT library. */
export async function revoke(redis: Cluster, token: Claims, skewSeconds = 60): Promise<void> {
  await redis.set(`revoked:${token.jti}`, '', 'PXAT', Math.ceil((token.exp + skewSeconds) * 1000));
}

export async function isRevoked(redis: Cluster, token: Claims): Promise<boolean> {
  return (await redis.exists(`revoked:${token.jti}`)) === 1;
}
