// A run with the indices that the views need: the messages of each step, the steps of each node.

import type {Row, Run, Span} from './data';
import {shortName} from './words';

interface Band {
  step: number; // the band's first step
  epoch: number;
  term: number;
  role: number;
}

export const isOfStep = (row: Row): boolean => row.kind === 'step' || row.kind === 'operation' || row.kind === 'output';

export class RunModel {
  readonly length: number;
  readonly nodes: number;
  readonly names: string[] = [];
  readonly ids: string[] = []; // as in states and effects: r4 for shard1.r0
  // By step: the previous and the next step of the same node; 0: none.
  readonly before: Int32Array;
  readonly after: Int32Array;
  readonly stepsOf: number[][] = [];
  readonly bands: Band[][] = [];
  // Whether most messages were held. That suggests manual delivery, in which a hold is no fault.
  readonly manual: boolean;
  // Of binaries, whose steps are segments and wake-ups: by step, its first line in the timeline.
  readonly told = new Map<number, string>();
  readonly ofBinaries: boolean; // the nodes are servers, which report no terms or roles
  readonly past: Uint8Array | null = null; // by step: whether it led to the violation

  private readonly overtaken = new Set<number>(); // messages, by a later one on their link
  private readonly sentFirst: Int32Array;
  private readonly sent: Int32Array;
  private readonly losses = new Map<number, string>(); // by step

  constructor(readonly run: Run) {
    const {steps, messages} = run;
    this.length = steps.at.length;
    this.nodes = run.replicas + run.clients;
    this.ofBinaries = run.timeline.binaries;
    this.names.push(...run.names.nodes);
    for (let i = 0; i < this.nodes; ++i) this.ids.push(i < run.replicas ? `r${i}` : `c${i - run.replicas}`);
    for (let i = 0; i < this.nodes; ++i) this.stepsOf.push([]);
    this.before = new Int32Array(this.length + 1);
    this.after = new Int32Array(this.length + 1);
    for (let step = 1; step <= this.length; ++step) {
      const own = this.stepsOf[steps.node[step - 1]];
      const last = own.length > 0 ? own[own.length - 1] : 0;
      this.before[step] = last;
      if (last > 0) this.after[last] = step;
      own.push(step);
    }

    // A message that waited for a sync may lack its sending step. Use the sender's latest step.
    messages.sentIn.forEach((step, message) => {
      if (step > 0) return;
      messages.sentIn[message] = Math.max(this.lastOf(messages.from[message], this.stepAt(messages.left[message])), 1);
    });

    // Messages by the step that sent them, as rows of one array.
    this.sentFirst = new Int32Array(this.length + 2);
    for (const step of messages.sentIn) ++this.sentFirst[step + 1];
    for (let i = 1; i < this.sentFirst.length; ++i) this.sentFirst[i] += this.sentFirst[i - 1];
    const next = this.sentFirst.slice();
    this.sent = new Int32Array(messages.name.length);
    messages.sentIn.forEach((step, message) => (this.sent[next[step]++] = message));

    for (let node = 0; node < run.replicas; ++node) this.bands.push(this.bandsOf(node));
    let held = 0;
    for (const one of messages.held) if (one) ++held;
    this.manual = held > messages.held.length * 0.6;
    const newest = new Int32Array(this.nodes * this.nodes); // by link: the latest sending step heard of
    for (const message of this.manual ? steps.message : []) {
      if (message < 0) continue;
      const link = messages.from[message] * this.nodes + messages.to[message];
      if (messages.sentIn[message] < newest[link] || messages.copy[message]) this.overtaken.add(message);
      newest[link] = Math.max(newest[link], messages.sentIn[message]);
    }
    if (run.violation) {
      this.findLosses();
      this.past = new Uint8Array(this.length + 1);
      for (const step of run.violation.past) this.past[step] = 1;
    }
    const rows = run.timeline.rows.filter(isOfStep);
    for (const {kind, step, event} of rows) if (kind === 'output' && !this.told.has(step)) this.told.set(step, event);
    // All steps of binaries, or of a stuck run, are in its causal past.
    if (this.past && this.isFolded()) {
      this.past.fill(0);
      for (const step of [...rows.map((row) => row.step), Math.min(this.guilty(), this.length)]) this.past[step] = 1;
    }
  }

  // Whether the diagram first shows only the steps of the timeline.
  isFolded(): boolean {
    return this.told.size > 0 || this.run.timeline.loops;
  }

  nodeOf(step: number): number {
    return this.run.steps.node[step - 1];
  }
  at(step: number): number {
    return this.run.steps.at[step - 1];
  }
  name(step: number): string {
    return this.run.steps.name[step - 1];
  }
  isReplica(node: number): boolean {
    return node < this.run.replicas;
  }
  // The word below a node's name. A server shows its id, which scenarios and violations use.
  caption(node: number): string {
    if (!this.isReplica(node)) return 'client';
    if (!this.ofBinaries) return this.run.byzantine?.[node] || 'replica';
    return this.names[node] === this.ids[node] ? 'server' : this.ids[node];
  }
  guilty(): number {
    return this.run.violation?.step ?? 0;
  }

  sentBy(step: number): Int32Array {
    return this.sent.subarray(this.sentFirst[step], this.sentFirst[step + 1]);
  }

  // The node's last step up to and including `step`; 0: none.
  lastOf(node: number, step: number): number {
    const own = this.stepsOf[node];
    return own[upper(own.length, (i) => own[i] <= step) - 1] ?? 0;
  }

  // The last step done at that time or before.
  stepAt(at: number): number {
    const times = this.run.steps.at;
    return upper(times.length, (i) => times[i] <= at);
  }

  // The transit time of a message that a fault held or delayed; 0 for other messages.
  late(message: number): number {
    const {messages} = this.run;
    if (!messages.held[message] && messages.delay[message] === 0) return 0;
    return messages.ended[message] - messages.left[message];
  }

  // Whether a fault made the message late. Where most messages are held, it must have been overtaken.
  isLate(message: number): boolean {
    return this.manual ? this.overtaken.has(message) : this.late(message) > 0;
  }

  // "Prepare#3", or for a call "PutObject#3 data-1".
  messageName(message: number): string {
    const {name, key} = this.run.messages;
    return `${shortName(name[message])} ${key[message]}`.trimEnd();
  }

  committedBy(step: number): string {
    if (!this.isReplica(this.nodeOf(step))) return '';
    const before = this.before[step];
    const {committed} = this.run.steps;
    const from = before > 0 ? committed[before - 1] : 0;
    const to = committed[step - 1];
    if (to <= from) return '';
    return to === from + 1 ? `commits ${to}` : `commits ${from + 1}\u2013${to}`;
  }

  // Describes committed entries that the step removes from its node's log, or returns "".
  // Most violations begin with such a loss.
  lostBy(step: number): string {
    return this.losses.get(step) ?? '';
  }

  // The groups of nodes that the cuts separate from each other; null if all nodes stay connected.
  partition(cuts: Span[]): number[][] | null {
    const {nodes} = this;
    const cut = new Set(cuts.map(({from, to}) => from * nodes + to));
    const group = new Int32Array(nodes).fill(-1);
    let groups = 0;
    for (let first = 0; first < nodes; ++first) {
      if (group[first] >= 0) continue;
      const open = [first];
      group[first] = groups;
      while (open.length > 0) {
        const a = open.pop() as number;
        for (let b = 0; b < nodes; ++b) {
          const apart = cut.has(a * nodes + b) && cut.has(b * nodes + a);
          if (group[b] >= 0 || apart) continue;
          group[b] = groups;
          open.push(b);
        }
      }
      ++groups;
    }
    if (groups < 2) return null;
    return Array.from({length: groups}, (_, wanted) => [...group.keys()].filter((node) => group[node] === wanted));
  }

  // The page knows only the lengths of logs, and a replica may hold a stale entry at a committed
  // index. So an entry counts as committed only if the replica has committed it itself, or has
  // appended it in a term in which its group committed that index: one leader has sent both.
  // A new epoch or a restart is not a loss.
  private findLosses(): void {
    const {input, epoch, term, last, committed} = this.run.steps;
    const groups = this.names.map((name) => name.slice(0, name.lastIndexOf('.') + 1));
    const commits = new Map<string, number>(); // the highest, by group, epoch and term
    const logs = this.names.map((): {term: string; from: number; to: number}[] => []); // ranges (from, to]
    for (let i = 0; i < this.length; ++i) {
      const node = this.nodeOf(i + 1);
      const before = this.before[i + 1] - 1;
      if (!this.isReplica(node) || (last[i] === last[before] && committed[i] === committed[before])) continue;
      const continues = before >= 0 && input[i] !== 0 && epoch[i] === epoch[before];
      const now = `${groups[node]} ${epoch[i]} ${term[i]}`;
      const log = logs[node];
      let had = Math.min(committed[before], last[before]);
      while (log.length > 0 && log[log.length - 1].to > last[i]) {
        const range = log.pop() as (typeof log)[number];
        const commit = commits.get(range.term) ?? 0;
        if (commit > range.from) had = Math.max(had, Math.min(commit, range.to));
        if (range.from < last[i]) log.push({...range, to: last[i]});
      }
      if (!continues) continue;
      if (had > last[i]) this.losses.set(i + 1, `loses committed ${last[i] + 1 === had ? `entry ${had}` : `entries ${last[i] + 1}\u2013${had}`}`);
      if (last[i] > last[before]) log.push({term: now, from: last[before], to: last[i]});
      commits.set(now, Math.max(commits.get(now) ?? 0, committed[i]));
    }
  }

  private bandsOf(node: number): Band[] {
    const {steps} = this.run;
    const result: Band[] = [];
    for (const step of this.stepsOf[node]) {
      const band = {step, epoch: steps.epoch[step - 1], term: steps.term[step - 1], role: steps.role[step - 1]};
      const last = result[result.length - 1];
      if (!last || last.epoch !== band.epoch || last.term !== band.term || last.role !== band.role) result.push(band);
    }
    return result;
  }
}

// Binary search: counts the indices for which `isSo` holds. These indices must come first.
export function upper(count: number, isSo: (index: number) => boolean): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isSo(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
