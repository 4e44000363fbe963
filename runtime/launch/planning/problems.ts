/**
 * A spec with five unbound parameters should not take five runs to put right. So the planner collects the problems
 * after which it can continue, and refuses once with all of them. The message ends with the code that the user's module
 * lacks:
 *
 *     export const A = { work: async (input) => result };
 */
import { Refusal } from '../refusal.ts';

const mostProblems = 10;

export class Problems {
  /** A set, because all processes of one declaration usually have the same problem. */
  private readonly texts = new Set<string>();
  /** By archetype, the code for each parameter that the user's module must have. */
  private readonly entries = new Map<string, Map<string, string>>();

  get isEmpty(): boolean {
    return this.texts.size === 0;
  }

  add(text: string | undefined): void {
    if (text !== undefined) this.texts.add(text);
  }

  /**
   * Notes code that the module lacks. A module can export a name only once, so one archetype's entries share a line.
   */
  needEntry(archetype: string, parameter: string, code: string): void {
    const known = this.entries.get(archetype) ?? new Map<string, string>();
    this.entries.set(archetype, known.set(parameter, code));
  }

  /** Throws a Refusal if there is any problem. */
  refuseAny(): void {
    if (this.texts.size === 0) return;
    const lines = [...this.texts].slice(0, mostProblems);
    if (this.texts.size > mostProblems) lines.push(`There are ${this.texts.size - mostProblems} more.`);
    if (this.entries.size > 0)
      lines.push(
        'Give what needs code in your module, which is the file of --module or the one beside your program:',
      );
    for (const [archetype, entries] of this.entries) {
      const fields = [...entries].map(([parameter, code]) => `${parameter}: ${code}`);
      lines.push(`  export const ${archetype} = { ${fields.join(', ')} };`);
    }
    throw new Refusal(lines.join('\n'));
  }
}
