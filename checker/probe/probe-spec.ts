import type { Module } from '../../compiler/internals.ts';
import { excerptOf, wordsIn } from './excerpt.ts';

/** The model of a resource, and a few steps that use it. The expressions and statements call it `resource`. */
export interface ProbeDescription {
  /** The name of the mapping macro. */
  readonly macro: string;
  /** The initial value of the mapped variable. */
  readonly initial: string;
  /** One statement for each step of the node that crashes, whose id is 1. Assign to `result` what a step reads. */
  readonly steps: readonly string[];
  /** The steps of each other node that uses the resource. Their ids count from 2. */
  readonly peers?: readonly (readonly string[])[];
  /** An expression for what the world outside the nodes has received. See `CrashSubject.outside`. */
  readonly outside?: string;
  /** True if checks name the variable with `--durable`. */
  readonly isDurable?: boolean;
  /** The values of the constants that the macro needs, such as `Limit = 2`. */
  readonly constants?: readonly string[];
}

/** One way to use the resource. */
export interface ProbeVariant {
  /** The part of the program that is on the disk, apart from the resource. */
  readonly stores: 'archetype' | 'history' | 'nothing';
  readonly isInMap: boolean;
  readonly rollsBack: boolean;
}

/** The index of the resource in a map. It is the id of another process, which must not save it from a crash. */
export const mapIndex = 2;

const ownNames = ['resource', 'result', 'history', 'pace'];
const operatorSuffixes = ['Commit', 'Restart', 'Unsent', 'Validate', 'Fair', 'Overrun', 'Refused'];

/**
 * The module `Probe`. Node n runs the archetype `ANode<n>`. Each step waits for `pace`, and adds its number and its
 * `result` to the node's history.
 * @param home The module that defines the macro, unless that is `Resources`.
 */
export function probeSpec(description: ProbeDescription, isInMap: boolean, home: Module | undefined): string {
  const { macro, initial, steps, peers = [], outside = 'TRUE' } = description;
  const all = [steps, ...peers];
  const words = [
    ...operatorSuffixes.map((suffix) => `${macro}_${suffix}`),
    ...wordsIn([macro, initial, outside, ...all.flat()].join('\n')),
  ];
  const {
    extended = [],
    units = [],
    macros = [],
  } = home === undefined ? {} : excerptOf(home, words, ownNames);
  const placed = (text: string): string =>
    isInMap ? text.replace(/\bresource\b/g, `resource[${mapIndex}]`) : text;
  const isIndexed = all.flat().some((step) => /\bresource\s*\[/.test(step));
  const resource = `resource${'[_]'.repeat(Number(isIndexed) + Number(isInMap))}`;
  const archetypes = all.map((statements, index) => {
    const body = statements.map(
      (statement, step) =>
        `    step${step + 1}: await pace;\n      ${placed(statement).replace(/;\s*$/, '')};\n` +
        `      history := Append(history, <<${step + 1}, result>>);`,
    );
    return `  archetype ANode${index + 1}(ref ${resource}, ref history, ref pace) variables result = TRUE; {
${body.join('\n')}\n    finish: skip;\n  }`;
  });
  const instances = all.map(
    (_, index) =>
      `  process (Node${index + 1} = ${index + 1}) == instance ANode${index + 1}(ref ${resource}, ref history${index + 1}, TRUE)` +
      ` mapping @1${resource.slice('resource'.length)} via ${macro};`,
  );
  const histories = all.map((_, index) => `history${index + 1}`);
  const outcomes = histories.map((history, index) => `<<pc[${index + 1}], ${history}>>`);
  return [
    '---- MODULE Probe ----',
    `EXTENDS ${[...new Set([...extended, 'Resources'])].join(', ')}`,
    ...units,
    '(* --mpcal Probe {',
    ...macros,
    ...archetypes,
    `  variables resource = ${isInMap ? `[index \\in {${mapIndex}} |-> ${initial}]` : initial},`,
    `            ${histories.map((history) => `${history} = <<>>`).join(', ')};`,
    ...instances,
    ...(peers.length === 0 ? [`  process (Bystander = ${mapIndex}) { stand: skip; }`] : []),
    '} *)',
    `ProbeOutcome == <<<<${outcomes.join(', ')}>>, ${placed(outside)}>>`,
    '====',
    '',
  ].join('\n');
}
