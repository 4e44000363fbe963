/** The state of the explorer, and its conversation with a session. Nothing here touches the page. */
import type { Diagram, SourceText } from '../../../checker/diagram/diagram.ts';
import { unpackDiagram } from '../../../checker/diagram/packing.ts';
import type {
  Answers,
  Finding,
  Graph,
  Route,
  SessionReply,
  SessionRequest,
  Steps,
} from '../../../checker/session/protocol.ts';

interface Connection {
  send(request: SessionRequest): void;
  /** Ends the session, even in the middle of an evaluation. */
  close(): void;
}

/** Starts a session. If it dies, pass a reply of the kind `failed` to `receive`. */
export type Connect = (receive: (reply: SessionReply) => void) => Connection;

export interface ExplorerOptions {
  readonly connect: Connect;
  /** The behaviour to show first. */
  readonly path?: Route | undefined;
  /** Starts with a check of the whole model. */
  readonly check?: boolean | undefined;
  /** Starts with the counterexample in this text of a trace file. */
  readonly replay?: string | undefined;
  /** Receives each new behaviour. */
  readonly onPath?: ((path: Route) => void) | undefined;
}

export interface ExplorerState {
  readonly spec?: { readonly name: string; readonly sources: readonly SourceText[] } | undefined;
  readonly path: Route;
  readonly diagram: Diagram;
  readonly ids: readonly string[];
  /** A box of the diagram. -1 lies before the initial states. */
  readonly selected: number;
  readonly expressions: readonly string[];
  /** The verdict on the shown behaviour. */
  readonly finding?: Finding | undefined;
  /** The latest one. It stays while the user branches off. */
  readonly counterexample?: Finding | undefined;
  /** The steps after `path`, which lags behind the selection while they load. */
  readonly steps?: (Steps & { readonly path: Route }) | undefined;
  readonly mostMoves: number;
  readonly showsGraph: boolean;
  readonly graph?: Graph | undefined;
  /** The request that the session is working on. */
  readonly activity?: { readonly kind: SessionRequest['kind']; readonly text: string } | undefined;
  readonly notice?: string | undefined;
}

const movesAtFirst = 12;
const activities: Readonly<Record<SessionRequest['kind'], string>> = {
  open: 'Compiling',
  trace: 'Evaluating',
  steps: 'Listing the steps',
  check: 'Checking',
  replay: 'Replaying',
  graph: 'Drawing the graph',
};

export function startsWith(path: Route, prefix: Route): boolean {
  return prefix.every((index, at) => path[at] === index);
}

export class Exploration {
  state: ExplorerState = {
    path: [],
    diagram: { title: '', verdict: '', notes: [], lanes: [], boxes: [], arrows: [], focus: undefined },
    ids: [],
    selected: -1,
    expressions: [],
    mostMoves: movesAtFirst,
    showsGraph: false,
  };
  private readonly options: ExplorerOptions;
  private readonly onChange: () => void;
  private connection: Connection | undefined;
  private receive: ((reply: SessionReply) => void) | undefined;
  private tasks: (() => Promise<void>)[] = [];
  private isWorking = false;
  private isClosed = false;
  /** Set from an edit of the spec until the new text is opened. */
  private reloading: (() => Promise<void>) | undefined;
  /** The latest requests for steps and for a graph. One that fails or is stopped is not repeated unasked. */
  private asked: { steps?: string; graph?: string } = {};

  constructor(options: ExplorerOptions, onChange: () => void) {
    this.options = options;
    this.onChange = onChange;
  }

  start(): void {
    const { path = [], check, replay } = this.options;
    if (replay !== undefined) this.enqueue(() => this.find({ kind: 'replay', trace: replay }));
    else if (check === true) this.check([]);
    else this.open(path);
  }

  /** The route to the selected state. The box that ends a lasso stands for the start of the loop. */
  get here(): Route {
    const { path, selected, diagram } = this.state;
    return path.slice(0, 1 + (selected < path.length ? selected : (diagram.loop?.to ?? selected)));
  }

  /** Shows another behaviour. The empty one leads to the initial state if there is only one. */
  open(path: Route): void {
    this.enqueue(async () => {
      this.asked = {};
      await this.show(path.length > 0 ? path : await this.beginning());
    });
  }

  /** Goes to the end of a route. The later states stay if it is part of the shown behaviour. */
  goTo(path: Route): void {
    if (startsWith(this.state.path, path)) this.select(path.length - 1);
    else this.enqueue(() => this.show(path));
  }

  select(selected: number): void {
    this.update({ selected, mostMoves: movesAtFirst, notice: undefined });
    void this.work();
  }

  back(): void {
    this.select(Math.max(-1, this.state.selected - 1));
  }

  check(path: Route): void {
    this.enqueue(() => this.find({ kind: 'check', path }));
  }

  showCounterexample(): void {
    const { counterexample } = this.state;
    this.enqueue(() => this.show(counterexample?.path ?? [], counterexample));
  }

  /** The expressions stay as they are if a new one is invalid, or is stopped. */
  evaluate(expressions: readonly string[], onDone?: () => void): void {
    this.enqueue(async () => {
      const { path, finding } = this.state;
      const { diagram } = await this.traced(path, expressions, finding);
      this.update({ diagram: unpackDiagram(diagram), expressions });
      onDone?.();
    });
  }

  /** Changes what is loaded for the selected state, and tries again what has failed. */
  load(changes: Partial<Pick<ExplorerState, 'mostMoves' | 'showsGraph'>>): void {
    this.enqueue(async () => {
      this.asked = {};
      this.update(changes);
    });
  }

  /** Opens the spec again after an edit. The path and the expressions stay, and a running check starts again. */
  reload(): void {
    const isChecking = this.state.activity?.kind === 'check';
    this.reloading ??= async () => {
      this.reloading = undefined;
      this.asked = {};
      const { path, selected, expressions } = this.state;
      const old = { finding: undefined, counterexample: undefined, graph: undefined, steps: undefined };
      this.update({ ...old, notice: undefined });
      let spec: ExplorerState['spec'];
      try {
        spec = await this.ask({ kind: 'open' });
      } finally {
        this.update({ spec });
      }
      const lost: string[] = [];
      for (const text of expressions) await this.traced([], [text], undefined).catch(() => lost.push(text));
      if (this.reloading !== undefined) return;
      this.update({ expressions: expressions.filter((text) => !lost.includes(text)) });
      await this.show(path.length > 0 ? path : await this.beginning());
      const notes = lost.map((text) => `The expression ${text} is no longer valid, and was removed.`);
      const verdict = 'The spec has changed. This is the new text, which has not been checked.';
      this.update({
        finding: { result: 'incomplete', verdict, notes, path: undefined, end: undefined },
        ...(selected < path.length - 1 && { selected: Math.min(selected, this.state.selected) }),
      });
      if (isChecking) await this.find({ kind: 'check', path: [] });
    };
    this.stop();
    this.disconnect();
    void this.work();
  }

  stop(): void {
    const { activity } = this.state;
    this.receive?.({ kind: 'failed', message: `Stopped while ${activity?.text.toLowerCase()}.` });
  }

  close(): void {
    this.isClosed = true;
    this.stop();
    this.disconnect();
  }

  private disconnect(): void {
    const { connection } = this;
    this.connection = undefined;
    connection?.close();
  }

  private update(changes: Partial<ExplorerState>): void {
    this.state = { ...this.state, ...changes };
    if (!this.isClosed) this.onChange();
  }

  private enqueue(task: () => Promise<void>): void {
    this.tasks.push(task);
    this.update({ notice: undefined });
    void this.work();
  }

  /** Does one thing at a time: what the user asked for, and then whatever the selected state lacks. */
  private async work(): Promise<void> {
    if (this.isWorking) return;
    this.isWorking = true;
    for (
      let task;
      !this.isClosed && (task = this.reloading ?? this.tasks.shift() ?? this.missing()) !== undefined;
    ) {
      try {
        if (this.state.spec === undefined && task !== this.reloading)
          this.update({ spec: await this.ask({ kind: 'open' }) });
        await task();
      } catch (error) {
        this.tasks = [];
        // The cause of the first failure matters most.
        if (this.reloading === undefined)
          this.update({ notice: this.state.notice ?? (error as Error).message });
      }
    }
    this.isWorking = false;
    this.update({ activity: undefined });
  }

  private missing(): (() => Promise<void>) | undefined {
    const { spec, mostMoves: most, showsGraph, graph, ids } = this.state;
    const { here: path, asked } = this;
    if (spec === undefined) return undefined;
    if (asked.steps !== `${path} ${most}`) {
      asked.steps = `${path} ${most}`;
      return async () => {
        let steps: ExplorerState['steps'];
        try {
          steps = { ...(await this.ask({ kind: 'steps', path, most })), path };
        } finally {
          this.update({ steps });
        }
      };
    }
    const isDrawn =
      graph?.isWhole || graph?.nodes.some(({ id, isCut }) => id === ids[path.length - 1] && !isCut);
    if (!showsGraph || isDrawn || asked.graph === `${path}`) return undefined;
    asked.graph = `${path}`;
    return async () => this.update({ graph: (await this.ask({ kind: 'graph', path })).graph });
  }

  private ask<Request extends SessionRequest>(request: Request): Promise<Answers[Request['kind']]> {
    const { kind } = request;
    this.update({ activity: { kind, text: activities[kind] } });
    return new Promise((resolve, reject) => {
      if (this.isClosed) throw new Error('The view is closed.');
      this.receive = (reply) => {
        if (reply.kind === 'progress') {
          const text = `${activities[kind]}: ${reply.distinct.toLocaleString('en')} distinct states, depth ${reply.depth}`;
          return this.update({ activity: { kind, text } });
        }
        this.receive = undefined;
        if (reply.kind !== 'failed') return resolve(reply as Answers[Request['kind']]);
        // The session may be dead, or may never end.
        this.disconnect();
        reject(new Error(reply.message));
      };
      (this.connection ?? this.connect()).send(request);
    });
  }

  private connect(): Connection {
    let isOpen = true;
    const connection = this.options.connect((reply) => {
      // A session that was stopped may still have a reply on its way.
      if (!isOpen) return;
      if (this.receive === undefined) this.disconnect();
      else this.receive(reply);
    });
    const close = (): void => {
      isOpen = false;
      connection.close();
    };
    return (this.connection = { send: (request) => connection.send(request), close });
  }

  private async beginning(): Promise<Route> {
    const { enabled } = await this.ask({ kind: 'steps', path: [], most: 0 });
    return enabled[0]?.count === 1 ? [0] : [];
  }

  private traced(
    path: Route,
    expressions: readonly string[],
    finding: Finding | undefined,
  ): Promise<Answers['trace']> {
    return this.ask({ kind: 'trace', path, expressions, finding: finding?.path && finding });
  }

  private async show(wanted: Route, finding?: Finding): Promise<void> {
    const { path, ids, diagram: packed } = await this.traced(wanted, this.state.expressions, finding);
    const diagram = unpackDiagram(packed);
    const misfit = `The path does not fit this spec. It is shown up to state ${path.length} of ${wanted.length}.`;
    this.update({
      path,
      ids,
      diagram,
      selected: diagram.boxes.length - 1,
      mostMoves: movesAtFirst,
      finding,
      ...(path.length < wanted.length && { notice: misfit }),
    });
    this.options.onPath?.(finding?.closedPath ?? path);
  }

  private async find(request: SessionRequest & { kind: 'check' | 'replay' }): Promise<void> {
    // An earlier verdict must not pass for that of a check that is running, or was stopped.
    if (this.state.finding?.path === undefined) this.update({ finding: undefined });
    const { finding } = await this.ask(request);
    if (finding.path !== undefined) {
      this.update({ counterexample: finding });
      return this.show(finding.path, finding);
    }
    const { path, selected } = this.state;
    if (path.length > 0) {
      await this.show(path);
      this.update({ selected: Math.min(selected, path.length - 1) });
    } else if (finding.result === 'ok') await this.show(await this.beginning());
    this.update({ finding });
  }
}
