// SPDX-License-Identifier: Apache-2.0
// The changes that the console offers. Each has its role, its clusterctl arguments and the call that plans it.
import { call } from './api.js';

const options = { dryRun: true };

/** @param {string} title @param {(string | number)[]} args @param {object} goal @returns {Change} */
const proposal = (title, args, goal) => ({ title, role: 'operator', args, propose: () => call('PlanService/Propose', goal) });

/**
 * @param {'ConfigurationService/Change' | 'DurabilityService/Recover' | 'FailoverService/Execute' | 'MaintenanceService/Drain' | 'MaintenanceService/Uncordon'} method
 * @param {string} title @param {string[]} args @param {object} request @returns {Change}
 */
const dryRun = (method, title, args, request) => ({
  title,
  role: method === 'ConfigurationService/Change' || method === 'DurabilityService/Recover' ? 'admin' : 'operator',
  args,
  propose: async () => {
    const { plan } = await call(method, { options, ...request });
    if (!plan) throw new Error('The control plane has sent no plan.');
    return plan;
  },
});

/** @param {'slots' | 'ops' | 'cpu' | 'memory'} by */
export function rebalance(by) {
  const title = `Rebalance by ${{ slots: 'slot count', ops: 'commands', cpu: 'CPU time', memory: 'memory' }[by]}`;
  return proposal(title, ['rebalance', '--by', by], { rebalance: by === 'slots' ? {} : { by: `LOAD_METRIC_${by.toUpperCase()}` } });
}

export const spreadReplicas = () => proposal('Spread replicas over zones', ['rebalance', '--spread-replicas'], { spreadReplicas: {} });
/** @param {number} slot */
export const isolate = (slot) =>
  proposal(`Give slot ${slot} its own shard`, ['rebalance', '--isolate-slot', slot], { isolateSlot: { slot } });
/** @param {number} slot @param {string} target */
export const moveSlot = (slot, target) =>
  proposal(`Move slot ${slot} to ${target}`, ['reshard', '--to', target, '--slots', slot], {
    reshard: { target, slots: [{ first: slot, last: slot }] },
  });
/** @param {string} workflowId */
export const undo = (workflowId) => proposal(`Undo ${workflowId}`, ['undo', workflowId], { undo: { workflowId } });
/** @param {string} node */
export const failover = (node) => dryRun('FailoverService/Execute', `Promote ${node}`, ['failover', node], { node });
/** @param {string} target */
export const drain = (target) => dryRun('MaintenanceService/Drain', `Drain ${target}`, ['drain', target], { target });
/** @param {string} target */
export const uncordon = (target) => dryRun('MaintenanceService/Uncordon', `Uncordon ${target}`, ['uncordon', target], { target });
export const recover = () => dryRun('DurabilityService/Recover', 'Recover the cluster', ['recover'], {});
/** A recovery that needs a decision. It has no plan yet, because a plain one would be refused. @param {string[]} advised @returns {Change} */
export const recoveryOptions = (advised) => ({ title: 'Recover the cluster', role: 'viewer', args: ['recover', ...advised] });
/** @param {string[]} spares */
export const recoverWithLoss = (spares) =>
  dryRun(
    'DurabilityService/Recover',
    'Recover the cluster without the lost keys',
    ['recover', '--accept-data-loss', ...spares.flatMap((spare) => ['--spare', spare])],
    { acceptDataLoss: true, spares },
  );
export const syncConfiguration = () =>
  dryRun('ConfigurationService/Change', 'Apply the stored configuration everywhere', ['config', 'sync'], { sync: {} });
/** @param {string} name @param {string} value */
export const setSetting = (name, value) =>
  dryRun('ConfigurationService/Change', `Set ${name}`, ['config', 'set', `${name}=${value}`], {
    setSettings: { values: { [name]: value } },
  });
/** @param {string} name @param {string} rules */
export const setUser = (name, rules) =>
  dryRun('ConfigurationService/Change', `Set user ${name}`, ['user', 'set', '--', name, rules], {
    setUser: { name, rules: rules.trim().split(/\s+/) },
  });
