// SPDX-License-Identifier: Apache-2.0
// The titles of findings.
import { words } from './format.js';

/** Only those whose id does not read well. @type {Record<string, string>} */
const TITLES = {
  AOF_NEVER_REWRITTEN: 'The append-only file is never rewritten',
  AOF_NOT_SYNCED: 'The append-only file is not synced',
  AOF_OFF: 'No append-only file',
  ARCHIVE_STORE_LIMITED: 'The archive’s storage has a limit',
  ASYNC_NOT_CHOSEN: 'Async mode is not confirmed',
  BACKUP_OLD: 'The last backup is old',
  BOTH_ACTIVE: 'Both clusters are active',
  BUS_OPEN: 'The cluster bus is unprotected',
  BUS_OPEN_TO_CLIENTS: 'The cluster bus is open to clients',
  CERTIFICATE_UNFIT: 'A certificate does not fit its use',
  COMMITS_SLOW: 'Slow commits',
  DEBUG_ENABLED: 'Remote debug commands are allowed',
  EVICTION_ON: 'Keys may be evicted',
  IN_SYNC_SET_INCOMPLETE: 'The in-sync set is incomplete',
  MASTERAUTH_MISSING: 'No password for replication',
  MAXMEMORY_TOO_HIGH: 'The memory limit is too high',
  MIN_REPLICAS_TOO_HIGH: 'Writes require too many replicas',
  MIXED_STRENGTHS: 'Only some nodes sync every write',
  NO_CANDIDATE: 'No replica may take over',
  PARTNER_UNREACHED: 'The partner does not answer',
  PLAIN_LINKS: 'Links between nodes are not encrypted',
  PLAIN_PORT: 'A port is not encrypted',
  REHEARSAL_EMPTY: 'The last rehearsal restored no keys',
  REHEARSAL_OLD: 'The last rehearsal is old',
  SENTINEL_OPEN: 'The Sentinel port has no password',
  TLS_OFF: 'TLS is off',
  TTLS_HELD: 'An import has extended TTLs',
  VIEWS_DIFFER: 'Nodes disagree',
  WRONG_MASTERAUTH: 'Wrong password for replication',
};

/** @param {string} id of a finding */
export const titleOf = (id) => TITLES[id] ?? words(id);
