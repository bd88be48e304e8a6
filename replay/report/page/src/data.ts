// The data of a report's page, as replay/report/page_data.cc writes it.
//
// The template holds the data in <script type="text/plain" id="data">, as base64 of gzip of JSON
// Lines. The first line is the Page. Each other line is a block of step details, parsed on demand.
// Block k of a run is line run.blocks.first + k: a StepDetail[] of run.blocks.size steps.
//
// Nodes are indices: the replicas r0, r1, ... and then the clients c0, c1, ... Times are
// microseconds of virtual time. Steps are numbered from 1; 0 is none. All text is untrusted.

export interface Page {
  version: 1;
  title: string;
  runs: Run[]; // at most two; two are compared side by side
  history: History | null; // the clients' operations, from a run or a recorded file
  hunt: Hunt | null;
}

export interface Run {
  label: string; // tells the runs of a comparison apart
  protocol: string; // the protocol's name
  title: string; // the protocol's display name
  replicas: number;
  byzantine?: string[]; // by replica: 'Byzantine', 'twin of r0', or '' if it is honest
  clients: number;
  seed: string; // "" where there is none
  facts: Fact[]; // configuration and settings, non-default values first
  commands: Command[];
  names: {
    nodes: string[]; // replicas, then clients: r0, or master and shard1.r0, or the host worker-0
    messages: string[];
    timers: string[];
    marks: string[];
    faults: string[];
    term: string; // what the nodes call Steps.term: term, view, ballot or round
  };
  // `from` is the first step after which it had checked something; 0: it never did.
  invariants: { name: string; claim: string; off: boolean; from: number }[];
  steps: Steps;
  blocks: { first: number; size: number };
  messages: Messages;
  spans: Span[];
  moments: Moment[];
  timeline: Timeline;
  violation: Violation | null;
  scenario: Scenario | null;
  ended: string; // how the run ended: done, violation, halted, stuck, interrupted
  states: boolean; // whether the details hold states
  statesFrom: number; // the first step with a state
  healed: number; // the step after which all faults ended; 0: they never did
}

// What a finding prints; see replay/report/internal/timeline.h.
export interface Timeline {
  rows: Row[];
  notes: string[];
  differences: string[]; // between the replicas that the violation compares
  omitted: string; // "Not shown: 10 boots and syncs."
  operations: [step: number, text: string][]; // also those without a row
  loops: boolean; // the run is stuck in a loop
  binaries: boolean;
}

export interface Row {
  kind: 'step' | 'operation' | 'output' | 'fault' | 'note' | 'gap';
  step: number; // between steps: the one before
  at: number;
  node: string;
  event: string;
  state: string[];
  unchanged: string[];
  log: string[];
  fault: boolean;
  violation: boolean;
}

export interface Fact {
  name: string;
  value: string;
  usual: boolean;
}

export interface Command {
  does: string; // "Replay it"
  line: string; // "stampede replay 123 --defect x"
}

// Columns. The values of step i are at index i - 1.
export interface Steps {
  at: number[];
  node: number[];
  input: number[]; // 0 boot, 1 a message, 2 a timer, 3 synced to disk, 4 a client's operation
  name: string[]; // "Prepare#3 r0->r2", "view#2 r1", "boot#1 r0"
  because: number[]; // the step that sent the message or set the timer
  message: number[]; // index of the received message; -1: none
  marks: number[][]; // points of the protocol that were reached
  crashed: boolean[]; // the node crashed in this step
  wrote?: boolean[]; // the node wrote to its disk
  text: string[]; // one readable line: the input => the node's actions
  // The replica's summary after the step. Unused for clients.
  epoch: number[];
  term: number[];
  role: number[]; // bits: 1 member, 2 serving, 4 leading, 8 recovering
  last: number[];
  committed: number[];
  changed: boolean[]; // the step changed the node's state; true if states are not kept
}

export interface StepDetail {
  now: number; // on the node's own clock
  input: unknown; // the event as in a trace
  effects: unknown[]; // as in a trace
  log: string[];
  knows: [about: string, text: string][]; // the invariants' ghost state after the step
  // The changes since the node's previous step; null if states are not kept. A node's first step in
  // a block has [[[], whole state]].
  state: Change[] | null;
}
// Sets the value at the path. Without a value, removes the entry at the path.
export type Change = [path: (string | number)[], value?: unknown];

export interface Messages {
  name: string[]; // "Prepare#3 r0->r2", "Prepare#3.1 r0->r2" for a copy
  type: number[]; // index in names.messages
  from: number[];
  to: number[];
  sentIn: number[]; // step
  left: number[]; // time at which it left its node
  received: number[]; // step; 0: not received
  ended: number[]; // when it was received or lost; if still in flight, when it would arrive
  // 0 received, 1 dropped, 2 link cut, 3 receiver down, 4 connection broken, 5 in flight when the
  // run ended, 6 held when the run ended
  fate: number[];
  delay: number[]; // added by a fault; 0: none
  key: string[]; // of a call; "" for other messages
  held: boolean[]; // was held for a while
  copy: boolean[]; // is a copy that a fault made
}

// A period in which a node or link has a fault, or a node is down.
export interface Span {
  kind: string; // "down", or a name of names.faults: cut, pause, slow-node, slow-link, ...
  node: number; // the affected node; -1 for a link
  from: number; // link
  to: number;
  start: number;
  end: number; // -1: until the run ended
  amount: string; // "5ms", "1.5 times as fast as time", or ""
}

// Something that happened between steps.
export interface Moment {
  at: number;
  afterStep: number;
  kind: string; // crash, restart, clock-jump, heal, release, deliver, fire, ...
  node: number; // -1: none
  text: string; // "r1 crashes, restarts after 50ms", in the words of the timeline
}

export interface Violation {
  invariant: string;
  claim: string;
  summary: string;
  details: string[];
  step: number;
  at: number;
  node: number;
  nodes: number[]; // the nodes that the text mentions, and `node`
  steps: number[]; // the steps that the text mentions, and `step`
  past: number[]; // `steps` and all their causes
}

// The scenario of the run.
export interface Scenario {
  title: string; // the author's title, or ""
  why: string;
  text: string; // the file
  steps: ScenarioStep[];
}
// Only the steps that have a note, and have taken effect.
export interface ScenarioStep {
  note: string;
  step: number; // the run's step at which to show it
  fault: boolean; // it injects a fault or a crash
}

// --- Operations of clients ---------------------------------------------------------------------

export interface History {
  file: string; // "" if the history comes from a run
  model: string;
  verdict: string; // "ok", "violation", "unknown", ""
  lines: boolean; // true: callLine and endLine are lines of the file; false: steps of runs[0]
  keys: HistoryKey[]; // the key that the verdict concerns comes first
}
export interface HistoryKey {
  name: string;
  total: number; // the number of all operations; `operations` may hold only the relevant part
  operations: Operation[]; // sorted by `call`
  // The longest order found, as indices of `operations`, and the state after each.
  order: number[];
  states: string[];
  before: string; // the state before the first of these operations, if known; without any, the final state
  // The index of the operation that no order explains; -1: none.
  misfit: number;
  why: string[]; // sentences
  could: string[]; // the valid answers to the misfit
  conflict: number[]; // operations that contradict each other
}
export interface Operation {
  client: string;
  call: number; // position on the time axis
  end: number; // -1: never answered
  callLine: number; // or step
  endLine: number;
  text: string; // "write 3"
  answer: string; // "ok", "3", "unknown"
}

// --- Hunts -------------------------------------------------------------------------------------

export interface Hunt {
  facts: Fact[];
  runs: number;
  events: number;
  seconds: number; // of the runs, without shrinking, also in `progress`
  shrinkSeconds: number;
  coreSeconds: number;
  findings: number;
  groups: HuntGroup[];
  coverage: CoverageGroup[];
  struck: Struck;
  // Samples taken during the hunt.
  progress: { seconds: number; runs: number; events: number; covered: number; findings: number }[];
  growth: [runs: number, covered: number][];
  notCovered: string; // describes the runs that were skipped; "" if none was
  exitCode?: number;
  notChecked?: string[];
}
export interface HuntGroup {
  id: string;
  invariant: string;
  summary: string;
  count: number; // findings
  firstRun: number;
  replay: string; // command
  steps: string[]; // of the shrunk scenario
  report: string; // the relative path of the group's own page, or ""
  picture: string; // SVG text drawn by the command, or ""
  provisional: boolean;
}
export interface CoverageGroup {
  title: string; // "marks", "message types", "faults", "changes of status"
  // Count 0: never, unless it was a part of the fault `within`.
  entries: { name: string; count: number; runs: number; within?: string }[];
  open?: boolean; // only the entries that occurred are known
}
// How often each fault (row) hit a replica in each status (column); 0: never. There are no rows if
// the protocol has no statuses or the hunt did not count them.
export interface Struck {
  statuses: string[];
  rows: { fault: string; counts: number[]; runs: number[] }[];
}
