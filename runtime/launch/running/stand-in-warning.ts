/**
 * With `Nodes = {n1}` in the configuration, release 0.3.0 gave a user's module the model value `n1`. The module now
 * gets the string `"n1"` (planning/stand-ins.ts). Code that was written for that release may break without an error.
 *
 * So the user gets one warning, but only once an id can have reached the module. We wrap the module's tasks and
 * operators, and look at their arguments. We cannot watch its other code, such as a resource of its own, so that warns
 * at the start.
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
import { formatList } from '../refusal.ts';

export class StandInWarning {
  private readonly ids: ReadonlySet<string>;
  private readonly warn: (text: string) => void;
  /** One proxy for each function, because the processes that share a task must give it the same function. */
  private readonly proxies = new Map<object, object>();
  /** The text of the warning. Undefined if this run needs none, or once it has been given. */
  private warning: string | undefined;

  constructor({ settings, mayPredateStrings, standIns }: Deployment, warn: (text: string) => void) {
    const module = settings.get<string>('module');
    this.ids = new Set(standIns);
    this.warn = warn;
    if (module !== undefined && mayPredateStrings && standIns.length > 0)
      this.warning = `warning: the program has strings for the model values ${formatList(standIns)}. ${relative('', module.value)} gets those strings, and objects instead of Maps on them. ${formOfIdsRemedy}`;
  }

  /** The same constants, whose operators notice the ids among their arguments. */
  watchOperators(constants: Constants): Constants {
    const entries = Object.entries(constants).map(([name, one]) => [name, this.watched(one)]);
    return Object.fromEntries(entries) as Constants;
  }

  /**
   * The same options, in which a task notices the ids in its inputs. Other code of the module may get any id unseen.
   */
  watchOptions({ plan, given }: Reference, options: Readonly<Record<string, unknown>>): typeof options {
    if (plan?.model === 'Task') return { ...options, work: this.watched(options['work']) };
    if (hasCode(given)) this.report();
    return options;
  }

  /**
   * Gives the warning if it is still due. Call it for a resource of the module's own, whose `create` gets the
   * constants.
   */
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

/** True if options contain a function or an instance of a class, and false for plain data as in a file of settings. */
function hasCode(given: unknown): boolean {
  if (Array.isArray(given) || isPlainObject(given)) return Object.values(given).some(hasCode);
  return typeof given === 'function' || (typeof given === 'object' && given !== null);
}
