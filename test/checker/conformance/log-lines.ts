/** Shorthand for one attempt at a label. */
export interface Attempt {
  /** `AClient(1)` */
  readonly of: string;
  /** `draw -> enter`. An aborted attempt has no arrow. */
  readonly step: string;
  /** `read next = 0`, `write net[2] = <<>>`. A procedure's variables are qualified: `read report.job = 1`. */
  readonly does?: readonly string[];
  /** The clock entries for other processes, such as `{ 'AClient(2)': 3 }`. */
  readonly knows?: Readonly<Record<string, number>>;
}

/** Writes attempts as PGo logs, keyed by file name. Each process's attempts must be in order. */
export function logsOf(attempts: readonly Attempt[]): ReadonlyMap<string, string> {
  const lines = new Map<string, string[]>();
  for (const attempt of attempts) {
    const [archetype, self] = processOf(attempt.of);
    const own = lines.get(attempt.of) ?? [];
    lines.set(attempt.of, own);
    const [from = '', to] = attempt.step.split(' -> ');
    const name = { name: '.pc', prefix: '', self };
    const label = (text: string): string => `"${text.includes('.') ? text : `${archetype}.${text}`}"`;
    const accesses = (attempt.does ?? []).map((text) => accessOf(text, archetype, self));
    const clock = [[attempt.of, own.length + 1] as const, ...Object.entries(attempt.knows ?? {})];
    own.push(
      JSON.stringify({
        archetypeName: archetype,
        self,
        isAbort: to === undefined,
        clock: clock.map(([process, count]) => [processOf(process), count]),
        csElements: [
          { tag: 'read', name, indices: [], value: label(from) },
          ...accesses,
          ...(to === undefined ? [] : [{ tag: 'write', name, indices: [], value: label(to) }]),
        ],
      }),
    );
  }
  return new Map([...lines].map(([process, own]) => [`${process}.log`, `${own.join('\n')}\n`]));
}

function processOf(text: string): readonly [archetype: string, self: string] {
  const [, archetype = '', self = ''] = /^(\w+)\((.*)\)$/.exec(text) ?? [];
  return [archetype, self];
}

function accessOf(text: string, archetype: string, self: string): object {
  const [, tag, owner = archetype, name, index, value] =
    /^(read|write) (?:(\w+)\.)?(\w+)(?:\[(.+?)\])? = (.*)$/.exec(text) ?? [];
  return {
    tag,
    name: { name, prefix: owner, self },
    indices: index === undefined ? [] : [index],
    value,
  };
}
