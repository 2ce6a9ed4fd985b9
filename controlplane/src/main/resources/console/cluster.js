// SPDX-License-Identifier: Apache-2.0
// Rules that draw conclusions from the status and the load.
import { failover, rebalance, recover, recoveryOptions, spreadReplicas } from './changes.js';
import { clusterctl, count, percent, whole } from './format.js';

export const SLOT_COUNT = 16384;
/** A shard is hot from this multiple of the mean, unless the cluster is almost idle. */
const HOT_RATIO = 1.25;
const HOT_COMMANDS_MIN = 200;
/** What clients notice of a finding. @type {Record<string, string>} */
const REFUSALS = {
  WRITES_REFUSED: 'Writes are being refused.',
  SHARD_STOPPED: 'A shard accepts no writes.',
  COMMITS_WAITING: 'Replies are waiting for commits.',
  CONNECTIONS_REFUSED: 'New connections are being refused.',
};

/** The findings that explain an outage, and those that merely follow from one. */
const CAUSES = ['BUS_LINK_REFUSED', 'SHARD_LOST', 'MAJORITY_LOST', 'SHARD_STOPPED', 'KEEPERS_LOST'];
const EFFECTS = ['CLUSTER_DOWN', 'SLOTS_UNCOVERED', 'NODE_UNREACHABLE', 'NODE_FAILED'];

/** How each finding of lost writes ends. Health.java has the same ids. @type {Record<string, string>} */
const LOSSES = {
  DATA_LOST: 'This is shown until you restore the keys or accept the loss.',
  LOGGED_WRITES_FAILED: 'This is shown until you run BGREWRITEAOF.',
};

/** @param {Api.Finding} finding */
export const isLoss = ({ id }) => id in LOSSES;
/** A member that has lost its address goes by the start of its id. @param {Api.Node} node */
export const address = (node) =>
  node.host ? `${node.host.includes(':') ? `[${node.host}]` : node.host}:${node.port}` : node.id.slice(0, 8);
/** @param {Api.Node} node */
export const isOnline = (node) => node.health === 'NODE_HEALTH_ONLINE';
/** @param {Api.Node} node */
export const isPrimary = (node) => node.role === 'NODE_ROLE_PRIMARY';
/** @param {Api.Node} node */
export const answers = (node) => node.keys !== undefined;
/** @param {Api.Node} node */
const hasCopy = (node) => isOnline(node) && node.replicationLinkUp !== false;
/** Such a node may not answer, but it is running, and a restart would only begin the load again. @param {Api.Node} node @param {Api.ClusterStatus} status */
export const isLoading = (node, status) =>
  status.findings.some(({ id, object }) => id === 'NODE_LOADING' && object === `node ${address(node)}`);
/** @param {Api.Node} node @param {Api.ClusterStatus} status */
export const isDown = (node, status) => !isOnline(node) && !isLoading(node, status);

/** A failed node stays in the shard in which it last answered. A node without a known shard is a shard of its own. @param {Api.ClusterStatus} status */
export function shardsOf(status) {
  const inSync = new Map(status.durability?.shards.map((set) => [set.primaryId, set]));
  const byId = new Map(status.nodes.map((node) => [node.id, node]));
  /** @type {Map<string, Shard>} */
  const shards = new Map();
  for (const node of status.nodes) {
    const followed = byId.get(node.primaryId);
    const primary = (followed?.slotCount ? followed : byId.get(node.lastShardPrimaryId)) ?? followed ?? node;
    const shard = shards.get(primary.id) ?? { primary, nodes: [], inSync: inSync.get(primary.id) };
    shard.nodes.push(node);
    shards.set(primary.id, shard);
  }
  return [...shards.values()];
}

/** @param {Api.ClusterStatus} status */
export const owningShards = (status) => shardsOf(status).filter((shard) => shard.primary.slotCount > 0);

/** The shards that have a node in a zone, and no working copy outside it. @param {Shard[]} shards @param {string} zone */
export const onlyIn = (shards, zone) =>
  shards.filter(({ nodes }) => nodes.some((node) => node.zone === zone) && !nodes.some((node) => node.zone !== zone && hasCopy(node)));

/** @param {Shard[]} shards */
export const withOneCopy = (shards) => shards.filter((shard) => shard.nodes.filter(hasCopy).length < 2);

/** @param {Api.ClusterStatus} status @param {Api.RecentLoad | undefined} load @returns {Finding[]} */
function hotShard(status, load) {
  if (!load || load.shards.some((shard) => shard.problem) || status.running.length > 0) return [];
  const total = load.shards.reduce((sum, shard) => sum + shard.commandsPerSecond, 0);
  const [busiest] = load.shards.toSorted((a, b) => b.commandsPerSecond - a.commandsPerSecond);
  const fair = 1 / load.shards.length;
  if (!busiest || busiest.commandsPerSecond < Math.max(HOT_COMMANDS_MIN, HOT_RATIO * fair * total)) return [];
  const owned = status.nodes.find((node) => address(node) === busiest.primaryAddress)?.slots ?? [];
  const index = load.slots.findIndex((slot) => owned.some(({ first, last }) => first <= slot && slot <= last));
  const slot =
    index < 0 ? '' : ` Its hottest slot is ${load.slots[index]}, with ${whole(load.commandsPerSecond[index] ?? 0)} commands per second.`;
  // A rebalance moves whole slots, so it cannot help if one slot alone makes a shard hot.
  const oneSlot = (load.commandsPerSecond[index] ?? 0) >= HOT_RATIO * fair * total;
  const change = oneSlot ? undefined : rebalance('ops');
  const evidence = `It serves ${percent(busiest.commandsPerSecond / total)} of all commands; an even share is ${percent(fair)}.${slot}`;
  return [
    {
      id: 'HOT_SHARD',
      severity: 'SEVERITY_WARN',
      object: busiest.primaryAddress,
      evidence,
      remedy: clusterctl(...(change?.args ?? ['top', '--once'])),
      remedyArguments: [],
      note: '',
      advice: [],
      change,
      link: oneSlot ? { text: 'Find the hot key', href: `#/traffic?slot=${load.slots[index]}` } : undefined,
    },
  ];
}

/** Adds the change that a remedy stands for. No click gives up keys, so only a recovery without options is planned at once. @param {Finding} finding @returns {Finding} */
function withChange(finding) {
  const [program, command, ...rest] = finding.remedyArguments;
  const argument = rest.join(' ');
  if (program !== 'clusterctl') return finding;
  if (command === 'recover') return { ...finding, change: rest.length === 0 ? recover() : recoveryOptions(rest) };
  if (command === 'failover' && rest.length === 1) return { ...finding, change: failover(argument) };
  if (command !== 'rebalance') return finding;
  if (argument === '--spread-replicas') return { ...finding, change: spreadReplicas() };
  return ['', '--dry-run'].includes(argument) ? { ...finding, change: rebalance('slots') } : finding;
}

/** The loss of a cache is only a note, so that scripts go on. A person must still see it. @param {Api.Finding} finding @returns {Api.Finding} */
const withLossAsWarning = (finding) =>
  isLoss(finding) && finding.severity === 'SEVERITY_INFO' ? { ...finding, severity: 'SEVERITY_WARN' } : finding;

/** The worst first, and a loss before others of its severity. @param {Api.ClusterStatus} status @param {Api.RecentLoad | undefined} load */
export function findingsOf(status, load) {
  const order = ['SEVERITY_ERROR', 'SEVERITY_WARN', 'SEVERITY_INFO'];
  return [...hotShard(status, load), ...status.findings.map(withLossAsWarning).map(withChange)].sort(
    (a, b) => order.indexOf(a.severity) - order.indexOf(b.severity) || Number(isLoss(b)) - Number(isLoss(a)),
  );
}

/**
 * Makes one entry of an outage: its cause, which the control plane lists first, with the rest as `related`.
 * @param {Finding[]} findings the worst first @returns {Finding[]}
 */
export function groupOutage(findings) {
  const cause = findings.find(({ id, severity }) => severity === 'SEVERITY_ERROR' && CAUSES.includes(id));
  if (!cause) return findings;
  const others = findings.filter((finding) => finding !== cause);
  const related = others.filter(({ id, remedy }) => EFFECTS.includes(id) || (remedy !== '' && remedy === cause.remedy));
  return [{ ...cause, related }, ...others.filter((finding) => !related.includes(finding))];
}

/** The findings by which the loss of a zone, or of one of its machines, would stop the cluster. @param {Api.ClusterStatus} status @param {string} zone */
export function failurePointsIn(status, zone) {
  const places = new Set([`zone ${zone}`, ...status.nodes.filter((node) => node.zone === zone).map((node) => `machine ${node.machine}`)]);
  return status.findings.filter(({ id, object }) => id === 'SINGLE_POINT_OF_FAILURE' && places.has(object));
}

/** The nodes refuse all slots soon after some have lost their primary, so the verdict gives both numbers. @param {Api.ClusterStatus} status */
function downText(status) {
  const orphaned = SLOT_COUNT - status.nodes.filter(answers).reduce((sum, node) => sum + node.slotCount, 0);
  return orphaned > 0 && orphaned < SLOT_COUNT
    ? `The cluster is down: ${whole(orphaned)} slots have no working primary, so it refuses all 16,384.`
    : 'The cluster is down: no slot is being served.';
}

/** @param {Api.ClusterStatus} status @param {Finding[]} findings @returns {{tone: Tone, text: string, until?: string}} */
export function verdict(status, findings) {
  const down = status.nodes.filter((node) => isDown(node, status)).length;
  const loading = findings.filter(({ id }) => id === 'NODE_LOADING').length;
  const warnings = findings.filter((finding) => finding.severity === 'SEVERITY_WARN').length;
  const refusal = findings
    .filter((finding) => finding.severity === 'SEVERITY_ERROR')
    .map((finding) => REFUSALS[finding.id])
    .find(Boolean);
  if (status.slotsOk === 0) return { tone: 'bad', text: downText(status) };
  if (status.slotsOk < SLOT_COUNT)
    return { tone: 'bad', text: `${whole(SLOT_COUNT - status.slotsOk)} of 16,384 slots are not being served.` };
  if (refusal) return { tone: 'bad', text: refusal };
  const loss = status.findings.find(isLoss);
  if (loss) {
    const tone = loss.severity === 'SEVERITY_INFO' && status.healthy ? 'warn' : 'bad';
    return { tone, text: 'All slots are served, but data was lost.', until: LOSSES[loss.id] };
  }
  if (down > 0)
    return { tone: status.healthy ? 'warn' : 'bad', text: `All slots are served, but ${count(down, 'node')} cannot be reached.` };
  if (loading > 0) {
    const subject = loading === 1 ? '1 node is' : `${count(loading, 'node')} are`;
    return { tone: status.healthy ? 'warn' : 'bad', text: `${status.healthy ? 'All slots are served, but ' : ''}${subject} loading data.` };
  }
  if (!status.healthy) return { tone: 'bad', text: 'All slots are served, but the cluster has errors.' };
  if (findings[0]?.id === 'HOT_SHARD')
    return { tone: 'warn', text: 'All slots are served, but one shard has more than its share of the load.' };
  if (warnings > 0) return { tone: 'warn', text: `All slots are served, with ${count(warnings, 'warning')}.` };
  return { tone: 'good', text: 'The cluster is healthy and serves all slots.' };
}
