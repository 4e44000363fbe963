/**
 * Lets tsc reject a resource that does not suit its parameter, such as a clock for a parameter that the spec writes.
 *
 * All resources have the same methods, so their classes say nothing about that. A generated factory therefore declares
 * each parameter with the types below, and a resource declares matching *phantom* properties. They exist only for the
 * type checker, and never at run time. A resource that declares none of them fits every parameter.
 *
 * A resource rules out a use with a type such as `['a clock cannot be written']`, which tsc quotes in its error.
 * Without the brackets, it may print just `string`.
 */
import type { Value } from '../../tla/index.ts';
import type { Resource } from '../resource.ts';

/** A parameter that the spec reads. `T` is the plain form of the values that it expects. */
export interface Readable<T = unknown> extends Resource {
  readonly '~read'?: (() => T) | undefined;
}

/** A parameter that the spec writes. `T` is the plain form of the values that it supplies. */
export interface Writable<T = never> extends Resource {
  readonly '~write'?: ((value: T) => void) | undefined;
}

/** A parameter such as `net[_]`. The spec supplies indices of type `K`, and uses the elements as `Element` says. */
export interface Indexed<K = never, Element extends Resource = Resource> extends Resource {
  readonly '~index'?: ((index: K) => Element) | undefined;
}

/**
 * The `~read` of a resource that supplies `T`. Without a schema, `T` is `Plain` or `Value`, and fits every parameter.
 */
export type Supplies<T> = () => Value extends T ? never : T;

/** The `~write` of a resource that takes `T`. */
export type Takes<T> = (value: Value extends T ? unknown : T) => void;

/** The `~read` and `~write` of a resource that has only elements. */
export type NeedsIndex = ['this resource needs an index: declare the parameter as ref name[_]'];
