// SPDX-License-Identifier: Apache-2.0
// The types of the front end. Those of the API follow the .proto files in their JSON mapping, where a 64-bit integer is a string.

type Child = Node | string | number | false | null | undefined | Child[];
type Role = 'none' | 'viewer' | 'operator' | 'admin';
type Tone = 'good' | 'warn' | 'bad' | 'info' | 'plain';

interface Page {
  /** Aborted when the user leaves the page or hides the tab. */
  signal: AbortSignal;
  query: URLSearchParams;
}
/** Starts a page, and returns the function that describes its present content. */
type PageSetup = (page: Page) => (status: ClusterStatus) => Child;
interface Loaded<T> { value?: T; error?: Error }
interface Change { title: string; role: Role; line: string; propose: () => Promise<Plan> }

interface ErrorDetail { code: string; text: string; stateNow?: string; nextCommand?: string }
interface Session { caller: string; role: Role }
interface SlotRange { first: number; last: number }
interface ClusterNode {
  id: string; host: string; port: number; role: string; primaryId: string; health: string; zone: string; drained: boolean;
  slots: SlotRange[]; slotCount: number; openSlots: { slot: number }[];
  keys?: string; usedMemoryBytes?: string; maxMemoryBytes?: string; replicationLagBytes?: string; replicationLinkUp?: boolean;
}
interface Shard { primary: ClusterNode; nodes: ClusterNode[]; inSync?: InSyncSet }
interface InSyncSet { primaryId: string; mode: string; memberIds: string[]; waitsFor: string }
interface Finding { id: string; severity: string; object: string; evidence: string; remedy: string; change?: Change }
interface ClusterStatus {
  healthy: boolean; fingerprint: string; slotsOk: number; nodes: ClusterNode[]; findings: Finding[]; running: Workflow[]; upkeep: string;
  durability?: { mode: string; shards: InSyncSet[] };
}
interface Sample { timeMs: string; commandsPerSecond: number; p99Microseconds?: string; usedMemoryBytes: string; unreplicatedBytes: string }
interface Update { timeMs: string; status?: ClusterStatus; samples: Sample[] }
interface RecentLoad {
  shards: { primaryAddress: string; commandsPerSecond: number; problem: string }[];
  slots: number[]; commandsPerSecond: number[]; memoryBytes: string[];
}
interface Move { sourceId: string; sourceAddress: string; targetAddress: string; slots: SlotRange[]; slotCount: number }
interface Plan {
  id: string; hash: string; moves: Move[]; steps: string[]; warnings: string[]; metric: string;
  shards: { primaryAddress: string; slotsBefore: number; slotsAfter: number; loadBefore: number; loadAfter: number }[];
  slotsToMove: number; keysToMove: string; bytesToMove: string; etaSeconds: number;
}
interface Workflow {
  id: string; kind: string; state: string; reason: string; caller: string; createdMs: string; endedMs: string;
  paused: boolean; slotsPerSecondMax: number; moves: Move[]; error?: ErrorDetail;
  progress: {
    stepsDone: number; stepsTotal: number; currentStep: string; slotsDone: number; slotsTotal: number; keysDone: string;
    stallReason: string; eta?: { seconds: number };
  };
}
interface ClusterEvent { number: string; timeMs: string; kind: string; object: string; text: string; details: Record<string, string> }
interface SlowCommand {
  address: string; timeMs: string; durationMicroseconds: string; command: string; arguments: string[]; clientAddress: string; clientName: string;
}
interface HotKey { key: string; slot: number; primaryAddress: string; cpu?: number; bytes?: number }
interface BigKeys { keysScanned: string; keysTotal: string; keys: { key: string; slot: number; primaryAddress: string; type: string; memoryBytes: string }[] }
interface Item { kind: string; name: string; stored?: string; variants: { value?: string; addresses: string[] }[] }

/** The reply of each method, or one message of its stream. */
interface Replies {
  'ConsoleService/GetSession': Session;
  'ConsoleService/Watch': Update;
  'ConsoleService/GetRecentLoad': RecentLoad;
  'ConsoleService/ListSlowCommands': { commands: SlowCommand[]; problems: string[] };
  'ConfigurationService/Get': { version: string; items: Item[]; unanswered: string[] };
  'ConfigurationService/List': { versions: { version: string; changes: string; workflow?: Workflow }[] };
  'ConfigurationService/Change': { plan: Plan };
  'EventService/Watch': ClusterEvent;
  'FailoverService/Execute': { plan: Plan };
  'LoadService/Get': { keys: HotKey[]; shards: { problem: string }[] };
  'LoadService/FindBigKeys': BigKeys;
  'MaintenanceService/Drain': { plan: Plan };
  'MaintenanceService/Uncordon': { plan: Plan };
  'NodeService/GetKeyLocation': { slot: number };
  'PlanService/Propose': Plan;
  'WorkflowService/Start': Workflow;
  'WorkflowService/Get': Workflow;
  'WorkflowService/List': { workflows: Workflow[] };
  'WorkflowService/Pause': Workflow;
  'WorkflowService/Resume': Workflow;
  'WorkflowService/Cancel': Workflow;
  'WorkflowService/Retry': Workflow;
  'WorkflowService/Limit': Workflow;
}
