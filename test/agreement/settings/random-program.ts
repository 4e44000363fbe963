/** Draws a small spec whose processes share variables in many ways, and settings for it. */
import { Dice } from './dice.ts';

export interface RandomProgram {
  readonly spec: string;
  /** JSON, which is YAML too. */
  readonly settings: string;
}

/** One way to map a variable, and to use it. */
interface Kind {
  readonly macro?: string;
  /** The claim that the settings make for it. */
  readonly claim?: string;
  readonly initial: string;
  /** It only works as a function, or only as a whole. */
  readonly isIndexed?: boolean;
}

const ids = '1..9';
const kinds: readonly Kind[] = [
  { initial: '0' },
  { initial: '0' },
  { initial: '0', macro: 'SharedVariable' },
  { initial: '0', macro: 'Persistent' },
  { initial: '0', claim: 'Persistent' },
  { initial: '0', macro: 'Cell', claim: 'Persistent' },
  { initial: '0', macro: 'Cell', claim: 'SharedVariable' },
  { initial: '0', macro: 'Replicated', isIndexed: false },
  { initial: 'NewChannel(1)', macro: 'Channel' },
  { initial: '<<>>', macro: 'Queue', claim: 'Channel' },
  { initial: '[unread |-> {}]', macro: 'TcpMailbox', isIndexed: true },
];

const macros = `mapping macro Cell { read { yield $variable; } write { yield $value; } }
  mapping macro Queue {
    read { await $variable # <<>>; with (first = Head($variable)) { $variable := Tail($variable); yield first; } }
    write { yield Append($variable, $value); }
  }`;

interface Variable extends Kind {
  readonly name: string;
  readonly isIndexed: boolean;
}

interface Declaration {
  readonly name: string;
  readonly archetype: string;
  readonly ids: readonly number[];
  readonly code: string;
  readonly instance: string;
  readonly variables: readonly Variable[];
}

export function randomProgram(seed: number): RandomProgram {
  return new ProgramDrawer(seed).program();
}

class ProgramDrawer extends Dice {
  private lastId = 0;

  program(): RandomProgram {
    const variables = this.several(1, 3, (number): Variable => {
      const kind = this.pick(kinds);
      return { ...kind, name: `v${number}`, isIndexed: kind.isIndexed ?? this.chance(2, 3) };
    });
    const declarations = this.several(1, 4, (number) => this.declaration(number, variables));
    const meddled = this.chance(1, 5) ? this.pick(variables).name : undefined;
    const initials = variables.map(
      ({ name, initial, isIndexed }) => `${name} = ${isIndexed ? `[i \\in ${ids} |-> ${initial}]` : initial}`,
    );
    const spec = [
      '---- MODULE Spec ----',
      'EXTENDS Integers, Resources',
      '(* --mpcal Spec {',
      macros,
      ...declarations.map(({ code }) => code),
      `variables ${initials.join(', ')};`,
      ...declarations.map(({ instance }) => instance),
      ...(meddled === undefined ? [] : [`process (Meddler = 0) { meddle: ${meddled} := ${meddled}; }`]),
      '} *)',
      '====',
    ].join('\n');
    return { spec, settings: JSON.stringify(this.settings(declarations, meddled !== undefined)) };
  }

  private declaration(number: number, all: readonly Variable[]): Declaration {
    const own = this.several(1, 2, () => (this.lastId += 1));
    const variables = all.filter(() => this.chance(2, 3));
    const archetype = `A${number}`;
    const brackets = ({ isIndexed }: Variable): string => (isIndexed ? '[_]' : '');
    const params = variables.map((one) => `ref ${one.name}p${brackets(one)}`);
    const args = variables.map((one) => `ref ${one.name}${brackets(one)}`);
    const steps = variables.flatMap((one) => this.several(0, 2, () => this.access(one)));
    const body = [...steps, 'slot := 1'].map((step, label) => `step${label}: ${step};`).join(' ');
    const mappings = variables.flatMap((one) =>
      one.macro === undefined ? [] : `mapping ${one.name}${brackets(one)} via ${one.macro}`,
    );
    const name = `P${number}`;
    const partner = this.pick([name, `1 + (${name} % 2)`, '1']);
    return {
      name,
      archetype,
      ids: own,
      variables,
      code: `archetype ${archetype}(${[...params, 'partner'].join(', ')}) variables slot = 2, seen; { ${body} }`,
      instance: `process (${name} \\in {${own.join(', ')}}) == instance ${archetype}(${[...args, partner].join(', ')}) ${mappings.join(' ')};`,
    };
  }

  private access({ name, isIndexed, macro }: Variable): string {
    const isWrite = this.chance(1, 2);
    // A run must know who reads a mailbox.
    const indices =
      macro === 'TcpMailbox' && !isWrite
        ? ['self', 'partner']
        : ['self', 'self', 'self', 'partner', '2', 'slot'];
    const target = `${name}p${isIndexed ? `[${this.pick(indices)}]` : ''}`;
    return isWrite ? `${target} := 1` : `seen := ${target}`;
  }

  private settings(declarations: readonly Declaration[], hasMeddler: boolean): object {
    const running = declarations.filter((_, position) => position === 0 || this.chance(5, 6));
    const leftOut = declarations.filter((one) => !running.includes(one)).map(({ name }) => name);
    const nodes: Record<string, { processes: (string | number)[] }> = {};
    for (const { name, ids: own } of running)
      for (const member of this.chance(1, 3) ? [name] : own)
        if (this.chance(1, 4))
          (nodes[this.pick(['east', 'west'])] ??= { processes: [] }).processes.push(member);
    const claims = declarations
      .flatMap(({ variables }) => variables)
      .filter(({ claim }) => claim !== undefined);
    const ownClaims = declarations.flatMap(({ archetype, variables }) =>
      variables
        .filter(({ macro, claim }) => (macro ?? claim) === undefined && this.chance(1, 10))
        .map(({ name }) => [`${archetype}.${name}p`, 'Persistent']),
    );
    return {
      nodes,
      archetypes: Object.fromEntries(
        running.map(({ archetype }) => [archetype, { durable: this.chance(1, 2) }]),
      ),
      macros: Object.fromEntries([...claims.map(({ name, claim }) => [name, claim]), ...ownClaims]) as object,
      leaveOut: hasMeddler ? [...leftOut, 'Meddler'] : leftOut,
    };
  }
}
