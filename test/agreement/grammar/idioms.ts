/** Productions of several steps or processes, which random statements would seldom put together. Those fill their gaps. */
import type { Draft, DraftProcess } from './draft.ts';
import { kinds, sharedKinds } from './kinds.ts';
import type { KindName } from './kinds.ts';
import { Statements } from './statements.ts';
import type { Scope } from './statements.ts';
import { statement } from './system.ts';
import type { Block, Statement, Variable } from './system.ts';

/** A request and the wait for its answer, over any resource. */
interface Exchange {
  ask(scope: Scope): Statement;
  receive(scope: Scope): Statement;
  /** The process that answers. */
  readonly peer: number;
}

const tla = String.raw;

const mailboxKinds: readonly KindName[] = ['TcpMailbox', 'TcpMailbox', 'RelaxedMailbox'];
const timeoutKinds: readonly KindName[] = ['Timer', 'Timer', 'ElectionTimer', 'Clock', 'FailureDetector'];

export class Idioms {
  private readonly draft: Draft;
  private readonly statements: Statements;

  constructor(draft: Draft) {
    this.draft = draft;
    this.statements = new Statements(draft);
  }

  /** One step of random statements, perhaps in a loop. */
  step(process: DraftProcess): void {
    const { draft, statements } = this;
    const label = draft.newLabel(process);
    const scope = scopeOf(process, 2);
    const body = draft.uses('loops') ? this.loop(scope, label) : statements.step(scope);
    process.sections.push({ label, body, isCalled: draft.uses('procedures') });
  }

  /** A client sends to a server, directly or through relays. The server may answer. */
  conversation(client: DraftProcess, route: readonly DraftProcess[]): void {
    const { draft, statements } = this;
    const isAnswered = draft.chance(75);
    const ids = [client, ...route].map(({ id }) => id);
    const mayFlood = client.isCyclic || draft.has('timeouts');
    const mailbox = draft.addReserved(
      draft.pick(mailboxKinds),
      ids,
      mayFlood ? 2 + draft.draw(2) : undefined,
    );
    const peer = (route[0] as DraftProcess).id;
    const exchange: Exchange = {
      peer,
      ask: (scope) =>
        statements.writing(
          mailbox,
          draft.siteOf(mailbox, client.id, peer, scope.repeats === 'counted'),
          scope,
        ),
      receive: (scope) => statements.reading(mailbox, draft.siteOf(mailbox, client.id, peer), scope),
    };
    if (isAnswered) this.exchange(client, exchange);
    else this.repeat(client, (scope) => [exchange.ask(scope)]);
    for (const [place, server] of route.entries()) {
      const next = route[place + 1];
      const handle = (scope: Scope, message: string): Block => {
        const target = next?.id ?? `${message}.from`;
        const send = `${mailbox.name}[${target}] := [${message} EXCEPT !.bit = ${statements.value(scope)}];`;
        const work = draft.chance(60) ? statements.reaction(scope) : [];
        return next !== undefined || isAnswered ? [...work, statement(send)] : work;
      };
      const serve = (scope: Scope): Block => [
        statements.reading(mailbox, draft.siteOf(mailbox, server.id, client.id), scope, handle),
      ];
      if (draft.chance(75))
        server.services.push(serve({ ...scopeOf(server), repeats: scopeOf(client).repeats }));
      else this.repeat(server, serve);
    }
  }

  /** Each sender writes to its successor, or to all others. It takes its own messages meanwhile. */
  streams(processes: readonly DraftProcess[]): void {
    const { draft, statements } = this;
    const ids = processes.map(({ id }) => id);
    const kind = draft.has('foreignCounts')
      ? 'MailboxLength'
      : draft.pick<KindName>([...mailboxKinds, 'MailboxLength']);
    const mailbox = draft.addReserved(kind, ids);
    const senders = processes.filter(({ id }) => id === 1 || draft.chance(60));
    const receivers = new Set<number>();
    for (const sender of senders) {
      const { id } = sender;
      const peers = draft.chance(30) ? ids.filter((other) => other !== id) : [(id % ids.length) + 1];
      const sends = peers.map((peer) =>
        statements.writing(mailbox, draft.siteOf(mailbox, id, peer, true), scopeOf(sender)),
      );
      const count = {
        ...statement(`await round${id} < Rounds; round${id} := round${id} + 1;`),
        stressedText: `await round${id} < Rounds * Laps; round${id} := round${id} + 1;`,
      };
      const guard = draft.uses('foreignCounts') ? [this.awaitRoom(mailbox, id, draft.pick(peers))] : [];
      sender.services.push([count, ...guard, ...sends]);
      for (const peer of peers) receivers.add(peer);
    }
    for (const receiver of processes.filter(({ id }) => receivers.has(id))) {
      const { id, services } = receiver;
      const guard = mailbox.kind === 'MailboxLength' ? [statement(`await ${mailbox.name}x[self] > 0;`)] : [];
      const site = draft.siteOf(mailbox, id, id);
      const scope: Scope = { ...scopeOf(receiver), repeats: 'counted' };
      services.push([...guard, statements.reading({ ...mailbox, kind: 'TcpMailbox' }, site, scope)]);
    }
  }

  /** Each process writes a value that has a copy on each node, and most read it too. */
  replicas(processes: readonly DraftProcess[]): void {
    const { draft, statements } = this;
    const ids = processes.map(({ id }) => id);
    const variable = draft.addReserved(draft.pick(['Replicated', 'Crdt']), ids);
    for (const process of processes) {
      const site = draft.siteOf(variable, process.id, process.id);
      const scope = scopeOf(process);
      const mayWrite = !process.isCyclic || variable.kind === 'Replicated';
      const write = (inner: Scope): Block => (mayWrite ? [statements.writing(variable, site, inner)] : []);
      this.add(process, draft.chance(70) ? [statements.reading(variable, site, scope, write)] : write(scope));
      if (draft.chance(40)) this.add(process, [statements.reading(variable, site, scope)]);
    }
  }

  /** A process goes on once it suspects its peer, which may have finished or died. */
  watch(process: DraftProcess, peer: DraftProcess): void {
    const { name } = this.draft.addReserved('FailureDetector', [process.id]);
    this.add(process, [statement(`await ${name}[${peer.id}];`)]);
  }

  /** A process calls its host through a task. */
  errand(process: DraftProcess): void {
    const { draft, statements } = this;
    const { id } = process;
    // These variants list a failure.
    const task = draft.addReserved(
      'Task',
      [id],
      draft.has('listedResults') ? draft.pick([1, 2, 3]) : undefined,
    );
    const site = draft.siteOf(task, id, id);
    if (task.form !== 'element' && draft.chance(20)) this.retry(process, task);
    else
      this.exchange(process, {
        peer: draft.pick(draft.processes).id,
        ask: (scope) => statements.writing(task, site, scope),
        receive: (scope) =>
          statements.reading(task, site, scope, (inner, result) => [
            ...(draft.has('listedResults') ? [this.relyOnList(id, result)] : []),
            ...statements.reaction(inner),
          ]),
      });
  }

  /** A process takes a path from its host. It reads or writes that file at once, or in its next step. */
  fileRequest(process: DraftProcess): void {
    const { draft, statements } = this;
    const { id } = process;
    const scope = scopeOf(process);
    const source = draft.addCarrier(draft.pick(['Endpoint', 'InputChannel']), id, 'paths');
    const files = draft.addReserved('FileSystem', [id]);
    const access = (path: string): Statement =>
      statements[draft.pick(['reading', 'writing'] as const)](
        files,
        { ...draft.siteOf(files, id, id), path },
        scope,
      );
    const isAtOnce = draft.chance(50);
    const take = (_: Scope, name: string): Block => {
      const path = source.kind === 'Endpoint' ? `${name}.request` : name;
      return [isAtOnce ? access(path) : statement(`path${id} := ${path};`)];
    };
    this.add(process, [statements.reading(source, draft.siteOf(source, id, id), scope, take)]);
    if (!isAtOnce) this.add(process, [access(`path${id}`)]);
  }

  /** Each process takes a lock, works, and releases it. */
  turns(processes: readonly DraftProcess[]): void {
    const { draft } = this;
    const ids = processes.map(({ id }) => id);
    const lock = draft.addReserved(draft.pick(sharedKinds), ids, 0);
    const name = lock.form === 'table' ? `${lock.name}[0]` : lock.name;
    for (const process of processes) {
      this.add(process, [statement(`await ${name} = 0;`), statement(`${name} := 1;`)]);
      this.add(process, [...this.statements.step(scopeOf(process)), statement(`${name} := 0;`)]);
    }
  }

  /** A process reads one of its resources for ever. */
  service(process: DraftProcess): void {
    const { draft } = this;
    const { id } = process;
    const sources = draft.variablesOf(id).filter(({ kind }) => kinds[kind].read !== undefined);
    const source =
      sources.length > 0 && draft.chance(50)
        ? draft.pick(sources)
        : draft.addReserved(draft.pick(['Endpoint', 'InputChannel']), [id]);
    const scope: Scope = { ...scopeOf(process), repeats: sources.includes(source) ? 'endlessly' : 'once' };
    const site = draft.siteOf(source, id, draft.pick(draft.processes).id);
    process.services.push([this.statements.reading(source, site, scope)]);
  }

  /** Two branches switch between phases. A third, before or between them, acts only if it finds one phase. */
  poll({ id, services }: DraftProcess): void {
    const { pick } = this.draft;
    const phase = `a${id}`;
    const goal = `b${id}`;
    const test = pick([
      `if (${phase} = ${pick([0, 1])}) { ${goal} := 1; };`,
      tla`with (guess \in {0, 1}) { if (${phase} = guess) { ${goal} := 1; }; };`,
    ]);
    const branches = [0, 1].map((bit) => `await ${phase} = ${bit}; ${phase} := ${1 - bit};`);
    services.push(...branches.toSpliced(pick([0, 1]), 0, test).map((text) => [statement(text)]));
  }

  /** Adds the last section, which serves for ever or starts over. */
  finish(process: DraftProcess): void {
    const { services, sections, isCyclic } = process;
    const [first] = sections;
    if (services.length > 0) {
      const body = services.length > 1 ? [this.statements.either(...services)] : (services[0] as Block);
      this.add(process, [statement('while (TRUE) { § };', body)]);
    } else if (isCyclic && first !== undefined) this.add(process, [statement(`goto ${first.label};`)]);
  }

  /** A sender waits until a mailbox is short. A constant names that of its peer, or a local decides whose it is. */
  private awaitRoom({ name }: Variable, id: number, peer: number): Statement {
    const { pick } = this.draft;
    return statement(`await ${name}x[${pick([`${peer}`, `${peer}`, `2 - a${id}`])}] < ${pick([1, 2, 5])};`);
  }

  /** Handles the failure of a task in a way that works only for the listed errors. */
  private relyOnList(id: number, result: string): Statement {
    const { draft } = this;
    const onFailure = (text: string): Statement => statement(`if (~${result}.ok) { ${text} };`);
    if (draft.chance(50)) return onFailure(tla`b${id} := [one \in Outcomes |-> 1][${result}];`);
    const output = draft.addCarrier('OutputChannel', id, 'results');
    return onFailure(`${draft.siteOf(output, id, id).at} := ${result};`);
  }

  private loop(scope: Scope, label: string): Block {
    const { draft, statements } = this;
    const again = (): Block => statements.step({ ...scope, depth: 1, repeats: 'endlessly' });
    switch (draft.pick(['counted', 'while', 'either'] as const)) {
      case 'counted':
        return countedLoop(scope.id, statements.step(counted({ ...scope, depth: 1 })));
      case 'while':
        return [statement(`while (a${scope.id} = 0) { § };`, again())];
      case 'either':
        return [statements.either([...again(), statement(`goto ${label};`)], statements.step(scope))];
    }
  }

  private exchange(process: DraftProcess, exchange: Exchange): void {
    if (this.draft.uses('timeouts')) this.exchangeWithTimeout(process, exchange);
    else if (exchange.peer === process.id || this.draft.chance(50)) this.exchangeInTurns(process, exchange);
    else {
      this.repeat(process, (scope) => [exchange.ask(scope)]);
      this.repeat(process, (scope) => [exchange.receive(scope)]);
    }
  }

  /** Each request waits for the answer to the one before it. */
  private exchangeInTurns(process: DraftProcess, exchange: Exchange): void {
    const scope = counted(scopeOf(process));
    const round = `round${process.id}`;
    const start = this.add(process, [statement(`${round} := ${round} + 1;`), exchange.ask(scope)]);
    this.add(process, [
      exchange.receive(scope),
      statement(`if (${round} < Rounds) { goto ${start}; } else { ${round} := 0; };`),
    ]);
  }

  /** After a timeout, the process may take the late answer, and may ask again. */
  private exchangeWithTimeout(process: DraftProcess, exchange: Exchange): void {
    const { draft, statements } = this;
    const scope = scopeOf(process);
    const { arm, wait } = this.timeout(process, exchange.peer);
    const start = this.add(process, [exchange.ask(scope), ...arm]);
    const end = draft.newLabel(process);
    this.add(process, [statements.either([exchange.receive(scope), statement(`goto ${end};`)], [wait])]);
    this.add(process, [
      ...(draft.chance(50) ? [exchange.receive(scope)] : []),
      ...(draft.chance(70) ? [statement(`goto ${start};`)] : []),
    ]);
    process.sections.push({ label: end, body: statements.step(scope) });
  }

  private timeout({ id }: DraftProcess, peer: number): { readonly arm: Block; readonly wait: Statement } {
    const { draft } = this;
    const variable = draft.addReserved(draft.pick(timeoutKinds), [id]);
    const { at } = draft.siteOf(variable, id, peer);
    if (variable.kind === 'FailureDetector') return { arm: [], wait: statement(`await ${at}[${peer}];`) };
    if (variable.kind !== 'Clock')
      return { arm: [statement(`${at} := FALSE;`)], wait: statement(`await ${at};`) };
    return {
      arm: [statement(`stamp${id} := Ticks(${at});`)],
      wait: statement(`await Ticks(${at}) >= stamp${id} + ${draft.pick([1, 1, 2])};`),
    };
  }

  private retry(process: DraftProcess, task: Variable): void {
    const { id } = process;
    const clock = this.draft.addReserved('Clock', []);
    this.add(process, [
      statement(`call Retry(ref ${task.name}, ref ${clock.name}, 0, 2, Pause, ref result${id});`),
    ]);
  }

  /** Adds a section that runs `Rounds` times. */
  private repeat(process: DraftProcess, body: (scope: Scope) => Block): void {
    this.add(process, countedLoop(process.id, body(counted(scopeOf(process)))));
  }

  /** Adds a section, and returns its label. */
  private add(process: DraftProcess, body: Block): string {
    const label = this.draft.newLabel(process);
    process.sections.push({ label, body });
    return label;
  }
}

function scopeOf({ id, isCyclic }: DraftProcess, depth = 1): Scope {
  return { id, bits: [], depth, repeats: isCyclic ? 'endlessly' : 'once' };
}

function counted(scope: Scope): Scope {
  return scope.repeats === 'once' ? { ...scope, repeats: 'counted' } : scope;
}

function countedLoop(id: number, body: Block): Block {
  const round = `round${id}`;
  return [statement(`while (${round} < Rounds) { ${round} := ${round} + 1; § }; ${round} := 0;`, body)];
}
