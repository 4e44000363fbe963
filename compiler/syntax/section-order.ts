/**
 * Our grammar takes an algorithm's sections in any order, but pcal.trans does not (PlusCal manual, appendix A). This
 * file finds the sections that it would reject, so that the parser can warn of them.
 */
import type { TokenType } from './chevrotain.ts';
import type { Token } from './lexer.ts';
import * as t from './tokens.ts';

interface Section {
  /** Its place in the required order. */
  readonly index: number;
  readonly name: string;
  /** True if the section may not be repeated. */
  readonly isSingle: boolean;
}

const processes: Section = { index: 4, name: 'processes', isSingle: false };
const body: Section = { index: 4, name: 'the body', isSingle: false };

/** The sections, by their first keyword. */
const sections: ReadonlyMap<TokenType, Section> = new Map([
  [t.VariablesWord, { index: 0, name: 'the variables', isSingle: true }],
  [t.DefineWord, { index: 1, name: 'the define section', isSingle: true }],
  [t.MacroWord, { index: 2, name: 'macros', isSingle: false }],
  [t.ProcedureWord, { index: 3, name: 'procedures', isSingle: false }],
  [t.FairWord, processes],
  [t.ProcessWord, processes],
  [t.BeginWord, body],
  [t.LeftBrace, body],
]);

/** Follows the sections of one algorithm. */
export class SectionOrder {
  private last: Section | undefined;

  /** Describes the problem, if any, with this section following the ones seen so far. */
  problemWith({ tokenType }: Token): { readonly message: string; readonly hint: string } | undefined {
    const section = sections.get(tokenType);
    const { last } = this;
    if (section === undefined) return undefined;
    if (last === undefined || section.index > last.index) {
      this.last = section;
      return undefined;
    }
    if (section.index < last.index)
      return {
        message: `pcal.trans requires ${section.name} before ${last.name}.`,
        hint: 'Use this order: variables, define, macros, procedures, then processes or the body.',
      };
    return section.isSingle
      ? {
          message: `pcal.trans requires ${section.name} to be in one section.`,
          hint: 'Merge the two sections.',
        }
      : undefined;
  }
}
