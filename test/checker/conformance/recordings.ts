import type { Log } from '../../../checker/index.ts';
import { parsed } from './mail.ts';

/** The lines of one context, as our recorder writes them. */
export interface Recorded {
  /** `ADesk(0)@life1` */
  readonly of: string;
  readonly header?: object;
  /** `serve -> serve: receive net[0] = 1; write net[1] = 2 | ACustomer(1)@c:1 | held`, or a line as it is. */
  readonly lines: readonly (string | object)[];
}

export const end = { stopped: 'end' };
/** An event whose line is lost. */
export const missing = '';

/** Writes one file for each context. Each context runs after those before it. */
export function recordings(contexts: readonly Recorded[]): readonly Log[] {
  return parsed(
    contexts.map(({ of, header, lines }, origin) => {
      const [archetype] = of.split('(');
      let count = 0;
      const events = lines.flatMap((line) => {
        if (typeof line !== 'string') return line;
        const [text = '', ...marks] = line.split(' | ');
        const [, label, next, does = ''] = /^(\w+) -> (\w+)(?:: (.*))?$/.exec(text) ?? [];
        const accesses = does.split('; ').flatMap((access) => {
          const [, kind, name, index, value] = /^(\w+) (\w+)(?:\[(.+?)\])? = (.*)$/.exec(access) ?? [];
          return kind === undefined
            ? []
            : [[kind, `${archetype}.${name}`, index === undefined ? [] : [index], value]];
        });
        const causes = marks.filter((mark) => mark !== 'held').map((mark) => /^(.*):(\d+)$/.exec(mark) ?? []);
        count += 1;
        if (line === missing) return [];
        return {
          label: `${archetype}.${label}`,
          choices: [],
          accesses,
          next: `${archetype}.${next}`,
          held: marks.includes('held'),
          clock: {
            [of]: count,
            ...Object.fromEntries(causes.map(([, key = '', seen]) => [key, Number(seen)])),
          },
          end: count,
        };
      });
      const first = {
        format: 'mpcal-trace',
        version: 1,
        context: of,
        origin,
        start: 0,
        constants: {},
        ...header,
      };
      return [`${of}.log`, [first, ...events].map((line) => JSON.stringify(line)).join('\n')];
    }),
  );
}
