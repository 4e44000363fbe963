import type { Value } from '../tla/index.ts';
import { digestOf } from './digest.ts';
import { fitsIn, flattened, textOf } from './value-text.ts';

/** Longer values are logged as digests, because validation can compute them from the spec. */
export const mostCharacters = 1000;
/** Validation cannot compute inputs, so they get more room. */
const mostInputCharacters = 1 << 22;

/** An `input` is a read of a resource that no section writes, or of an endpoint or task. */
export type AccessKind = 'read' | 'input' | 'receive' | 'write';

/** One access of an attempt. It is formatted only if the attempt is logged. */
export interface Access {
  readonly kind: AccessKind;
  readonly variable: VariableText;
  readonly indices: readonly Value[];
  readonly value: Value;
  /** For a replica of a CRDT: the events whose writes it has merged, as JSON. */
  readonly seen?: string | undefined;
}

/** Compares values by identity. */
export function isSameAccess(a: Access, b: Access | undefined): boolean {
  return (
    a.value === b?.value && a.variable === b.variable && a.kind === b.kind && areSame(a.indices, b.indices)
  );
}

function areSame(a: readonly Value[], b: readonly Value[]): boolean {
  for (let index = 0; index < a.length; index += 1) if (a[index] !== b[index]) return false;
  return a.length === b.length;
}

/** The text before the indices, by variable and kind. All contexts share it. */
const heads = new Map<string, Readonly<Record<Exclude<AccessKind, 'input'>, string>>>();

/** An access that repeats this often is worth flattening. */
const repeatsBeforeFlattening = 4;
/** A read that repeats this often is logged as a digest from then on, unless its value is short. */
const repeatsBeforeDigest = 256;
const mostRepeatedCharacters = 80;

/** Formats the accesses to one variable. Most repeat the previous access or its value, so these texts are cached. */
export class VariableText {
  readonly name: string;
  private readonly heads: Readonly<Record<Exclude<AccessKind, 'input'>, string>>;
  private last: Access | undefined = undefined;
  private valueText = '';
  private text = '';
  private repeats = 0;

  constructor(name: string) {
    this.name = name;
    const head = (kind: AccessKind): string => flattened(`["${kind}","${name}",[`);
    this.heads = heads.get(name) ?? { read: head('read'), receive: head('receive'), write: head('write') };
    heads.set(name, this.heads);
  }

  /** The JSON of an access: `["read","AClient.fd",["1"],"TRUE"]`. */
  format(access: Access): string {
    if (isSameAccess(access, this.last)) {
      if ((this.repeats += 1) === repeatsBeforeFlattening) this.text = flattened(this.text);
      if (
        this.repeats === repeatsBeforeDigest &&
        access.kind === 'read' &&
        this.valueText.length > mostRepeatedCharacters
      )
        this.text = flattened(`${this.headOf(access)}${digestOf(access.value)}"]`);
      return this.text;
    }
    const { kind, value } = access;
    const isNew = value !== this.last?.value;
    const isLong = isNew && !fitsIn(value, mostCharacters);
    if (isNew) this.valueText = isLong ? digestOf(value) : textOf(value);
    const head = this.headOf(access);
    this.last = access;
    this.repeats = 0;
    this.text = `${head}${this.valueText}"]`;
    // A long input is logged in full the first time.
    return isLong && kind === 'input' && fitsIn(value, mostInputCharacters)
      ? `${head}${textOf(value)}"]`
      : this.text;
  }

  private headOf({ kind, indices }: Access): string {
    let head =
      kind === 'write' ? this.heads.write : kind === 'receive' ? this.heads.receive : this.heads.read;
    for (let index = 0; index < indices.length; index += 1)
      head += (index === 0 ? '"' : '","') + textOf(indices[index] as Value);
    return head + (indices.length === 0 ? '],"' : '"],"');
  }
}
