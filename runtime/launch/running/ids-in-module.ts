/**
 * Release 0.3.0 gave the configuration's ids to a user's module as model values, and now they are strings. A module of that
 * time may mind, so its user gets a warning once an id can have reached it.
 */
import { relative } from 'node:path';
import { isPlainObject } from '../../tla/host/plain.ts';
import type { Value } from '../../tla/index.ts';
import { stringsIn } from '../../tla/leaves.ts';
import { TlaObject } from '../../tla/value.ts';
import type { Constants } from '../planning/constants.ts';
import type { Deployment } from '../planning/deployment.ts';
import { formOfIdsRemedy } from '../planning/form-of-ids.ts';
import type { Reference } from '../planning/parameters.ts';
import { listed } from '../refusal.ts';

export class IdsInModule {
  private readonly ids: ReadonlySet<string>;
  private readonly warn: (text: string) => void;
  /** The processes that share a task must give it the same function. */
  private readonly proxies = new Map<object, object>();
  /** Undefined if none is due, or once it is given. */
  private warning: string | undefined;

  constructor({ settings, mayPredateStrings, standIns }: Deployment, warn: (text: string) => void) {
    const module = settings.get<string>('module');
    this.ids = new Set(standIns);
    this.warn = warn;
    if (module !== undefined && mayPredateStrings && standIns.length > 0)
      this.warning = `warning: the program has strings for the model values ${listed(standIns)}. ${relative('', module.value)} gets those strings, and objects instead of Maps on them. ${formOfIdsRemedy}`;
  }

  /** The same constants, whose operators notice the ids among their arguments. */
  watchOperators(constants: Constants): Constants {
    const entries = Object.entries(constants).map(([name, one]) => [name, this.watched(one)]);
    return Object.fromEntries(entries) as Constants;
  }

  /** The same options, in which a task notices the ids in its inputs. Other code of the module may get any id unseen. */
  watchOptions({ plan, given }: Reference, options: Readonly<Record<string, unknown>>): typeof options {
    if (plan?.model === 'Task') return { ...options, work: this.watched(options['work']) };
    if (hasCode(given)) this.report();
    return options;
  }

  /** Call it for a resource of the module's own. Its `create` gets the constants, and so the ids. */
  report(): void {
    if (this.warning !== undefined) this.warn(this.warning);
    this.warning = undefined;
  }

  private watched(given: unknown): unknown {
    if (this.warning === undefined || typeof given !== 'function') return given;
    // A proxy keeps the function's number of parameters, which the binding checks.
    const proxy =
      this.proxies.get(given) ??
      new Proxy(given, {
        apply: (target, receiver, args: unknown[]): unknown => {
          if (this.warning !== undefined && this.hasId(args)) this.report();
          return Reflect.apply(target, receiver, args);
        },
      });
    this.proxies.set(given, proxy);
    return proxy;
  }

  private hasId(data: unknown): boolean {
    if (typeof data === 'string') return this.ids.has(data);
    if (data instanceof TlaObject) return stringsIn(data as Value).some((text) => this.ids.has(text));
    if (isPlainObject(data)) return this.hasId(Object.entries(data));
    const isCollection = Array.isArray(data) || data instanceof Set || data instanceof Map;
    return isCollection && [...(data as Iterable<unknown>)].some((part) => this.hasId(part));
  }
}

/** False for data such as a file of settings has. */
function hasCode(given: unknown): boolean {
  if (Array.isArray(given) || isPlainObject(given)) return Object.values(given).some(hasCode);
  return typeof given === 'function' || (typeof given === 'object' && given !== null);
}
