import { asFunction, asTuple, fieldOf, makeTuple } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { below } from './random.ts';
import { Client } from './cluster.ts';
import type { Surroundings } from './cluster.ts';
import type { Operation } from './history.ts';

interface User {
  readonly client: Client;
  pending: Operation | undefined;
}

const keys = ['key1', 'key2'];
const firstTypes = ['get', 'put'] as const;
const allTypes = [...firstTypes, ...firstTypes, 'list', 'delete', 'cas'] as const;
const firstGuest = 1_000;

/** The users of a simulated cluster, with their clients and a history of their requests. */
export class Users {
  readonly operations: Operation[] = [];
  /** Servers understand guests and all commands. */
  areUpgraded: boolean;
  private readonly around: Surroundings;
  private readonly now: () => number;
  private readonly users: User[] = [];
  private readonly operator: Client;
  private isChanging = false;
  private lives = 0;

  constructor(around: Surroundings, areUpgraded: boolean, now: () => number) {
    this.around = around;
    this.areUpgraded = areUpgraded;
    this.now = now;
    for (let position = 0; position < around.options.numClients; position += 1) this.start(position);
    this.operator = new Client(firstGuest - 1, 1, around, () => void (this.isChanging = false));
  }

  get clients(): Client[] {
    return [...this.users.map(({ client }) => client), this.operator];
  }

  get areWaiting(): boolean {
    return this.isChanging || this.users.some(({ pending }) => pending !== undefined);
  }

  /** A random user makes a request, unless it has one pending. */
  ask(): void {
    const user = this.pick(this.users);
    if (user.pending !== undefined) return;
    const type = this.pick(this.areUpgraded ? allTypes : firstTypes);
    const key = type === 'list' ? '' : this.pick(keys);
    const request = { type, key, value: `value${this.operations.length}` };
    const lastPut = this.operations.findLast((other) => other.type === 'put' && other.key === key);
    const expected = lastPut === undefined ? makeTuple() : makeTuple(lastPut.value);
    user.pending = { ...request, invoked: this.now() };
    this.operations.push(user.pending);
    user.client.ask({
      ...request,
      ...(type === 'cas' && { expected }),
      ...(type === 'list' && { from: '', limit: keys.length }),
    });
  }

  /** The operator adds or removes a server. Returns false if another change is pending. */
  changeServer(server: number, isAdded: boolean): boolean {
    if (this.isChanging) return false;
    this.isChanging = true;
    this.operator.ask({ type: 'server', key: '', value: isAdded ? 'address' : 'removed', server });
    return true;
  }

  /** A random user stops waiting for its request. */
  abandon(): void {
    this.pick(this.users).client.isAbandoned.show(true);
  }

  /** Kills and restarts a random client. */
  restart(): void {
    const user = this.pick(this.users);
    user.client.crash();
    this.start(this.users.indexOf(user));
  }

  private pick<T>(choices: readonly T[]): T {
    return choices[below(this.around.random, choices.length)] as T;
  }

  private start(position: number): void {
    this.lives += 1;
    const isGuest = this.areUpgraded && position % 2 === 1;
    const id = isGuest ? firstGuest + this.lives : 6 * this.around.options.numServers + 1 + position;
    const client = new Client(id, isGuest ? 0 : 1_000 * this.lives, this.around, (answer) =>
      this.takeAnswer(user, answer),
    );
    const user: User = { client, pending: undefined };
    this.users[position] = user;
  }

  private takeAnswer(user: User, answer: Value): void {
    const operation = user.pending;
    if (operation === undefined) throw new Error(`client ${user.client.id} got an answer nobody waits for`);
    user.pending = undefined;
    // A request in doubt may have taken effect or not, like one that was never answered.
    if (asFunction(answer).get('failure') !== undefined) {
      operation.hasFailed = fieldOf(answer, 'isInDoubt') === false;
      return;
    }
    const ok = fieldOf(answer, 'ok') === true;
    const pair = ok ? [operation.key, fieldOf(answer, 'value')] : [];
    const found =
      operation.type === 'list'
        ? [...asTuple(fieldOf(answer, 'found'))].flatMap((one) => [...asTuple(one)])
        : pair;
    operation.answered = { at: this.now(), ok, found: found.join() };
  }
}
