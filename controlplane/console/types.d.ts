// SPDX-License-Identifier: Apache-2.0
// The types of the front end. generate-types.js writes those of the API, in the namespace Api.

type Child = Node | string | number | false | null | undefined | Child[];
type Role = 'none' | 'viewer' | 'operator' | 'admin';
type Tone = 'good' | 'warn' | 'bad' | 'info' | 'plain';

interface Page {
  /** Aborted when the user leaves the page or hides the tab. */
  signal: AbortSignal;
  query: URLSearchParams;
}
/** Starts a page, and returns the function that describes its present content. */
type PageSetup = (page: Page) => (status: Api.ClusterStatus) => Child;
/** When something was learned: by the browser's clock, and by the counters in `state`. */
interface Stamp {
  localMs: number;
  connections: number;
  conditions: number;
}
interface Loaded<T> {
  value?: T;
  stamp?: Stamp;
  error?: Error;
}
interface Change {
  title: string;
  role: Role;
  /** The arguments of the clusterctl command that does the same. */
  args: (string | number)[];
  /** Missing if the operator must choose first. */
  propose?: () => Promise<Api.Plan>;
}

/** One line of a chart. A value is NaN where it is unknown. */
interface Series {
  name: string;
  style: string;
  points: { ms: number; value: number }[];
}

interface Shard {
  primary: Api.Node;
  nodes: Api.Node[];
  inSync?: Api.InSyncSet;
}
/** The page adds findings of its own, and knows the change that ends some. */
interface Finding extends Api.Finding {
  change?: Change;
  /** The page that helps, if no change does. */
  link?: { text: string; href: string };
  /** The other findings of the outage that this one explains. */
  related?: Finding[];
}
