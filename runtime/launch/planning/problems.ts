/** Collects the refusals after which planning can go on, so that a user sees them together. */
import { Refusal } from '../refusal.ts';

const mostProblems = 10;

export class Problems {
  private readonly texts = new Set<string>();
  /** By archetype, the code for each parameter that the user's module must have. */
  private readonly entries = new Map<string, Map<string, string>>();

  get isEmpty(): boolean {
    return this.texts.size === 0;
  }

  add(text: string | undefined): void {
    if (text !== undefined) this.texts.add(text);
  }

  /** A module can export an archetype's name only once, so its entries are printed together. */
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
