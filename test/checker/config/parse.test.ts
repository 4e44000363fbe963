import { describe, expect, test } from 'vitest';
import { Source } from '../../../compiler/index.ts';
import type { Config } from '../../../checker/config/index.ts';
import { parseConfig, parseConstant } from '../../../checker/config/index.ts';
import { toTlaString } from '../../../runtime/index.ts';

function read(text: string): Config {
  const { value, diagnostics } = parseConfig(new Source('M.cfg', text));
  expect(diagnostics).toEqual([]);
  return value;
}

function problems(text: string): readonly string[] {
  const source = new Source('M.cfg', text);
  return parseConfig(source).diagnostics.map(({ code, message, span, hint }) => {
    const { line, column } = source.positionAt(span.start);
    return `${line}:${column} ${code} ${message}${hint === undefined ? '' : ` (${hint})`}`;
  });
}

const values = (text: string): readonly string[] =>
  read(text).values.map(({ name, value }) => `${name.text} = ${toTlaString(value)}`);

describe('configuration files', () => {
  test('every statement is read', () => {
    const config = read(`
      SPECIFICATION Spec
      INVARIANT A INVARIANTS B C
      PROPERTY P PROPERTIES Q
      CONSTRAINT K CONSTRAINTS L
      ACTION_CONSTRAINT M ACTION_CONSTRAINTS N
      SYMMETRY S VIEW V ALIAS W POSTCONDITION X POSTCONDITIONS Y
      _POSSIBLE R _POSSIBLES T
      CHECK_DEADLOCK FALSE
    `);
    const names = (list: readonly { readonly text: string }[]): string =>
      list.map(({ text }) => text).join(' ');
    expect(config.specification?.text).toBe('Spec');
    expect(names(config.invariants)).toBe('A B C');
    expect(names(config.properties)).toBe('P Q');
    expect(names(config.constraints)).toBe('K L');
    expect(names(config.actionConstraints)).toBe('M N');
    expect(names(config.symmetry)).toBe('S');
    expect([config.view, config.alias].map((name) => name?.text)).toEqual(['V', 'W']);
    expect(names(config.postconditions)).toBe('X Y');
    expect(names(config.possible)).toBe('R T');
    expect(config.checkDeadlock).toBe(false);
  });

  test('constants are numbers, strings, booleans, model values and sets of them', () => {
    expect(values('CONSTANTS N = 3 M = -1\n S = "a b" B = TRUE v = v W = {a, b, "c"} T = {{1}, {}}')).toEqual([
      'N = 3', 'M = -1', 'S = "a b"', 'B = TRUE', 'v = v', 'W = {a, b, "c"}', 'T = {{}, {1}}',
    ].map((text) => text)); // prettier-ignore
  });

  test('constants may be tuples, functions, records and ranges', () => {
    expect(
      values('CONSTANTS T = <<1, <<2>>>> F = a :> 1 @@ b :> 2 R = [x |-> 1, y |-> {2}] I = 1..3'),
    ).toEqual(['T = <<1, <<2>>>>', 'F = (a :> 1 @@ b :> 2)', 'R = [x |-> 1, y |-> {2}]', 'I = 1..3']);
  });

  test('a replacement applies to all modules or to one', () => {
    const { replacements } = read('CONSTANTS N <- MyN\n Nat <- [Deep] Small');
    expect(replacements.map(({ name, by, module }) => [name.text, by.text, module?.text])).toEqual([
      ['N', 'MyN', undefined],
      ['Nat', 'Small', 'Deep'],
    ]);
  });

  test('comments are skipped, including nested ones', () => {
    expect(values('\\* one\n(* two (* three *) CONSTANT X = 1 *) CONSTANT N = 1 \\* CONSTANT M = 2')).toEqual(
      ['N = 1'],
    );
  });

  test('a backslash in a string is literal', () => {
    const [first, second, third] = read(String.raw`CONSTANTS A = "C:\temp" B = "a\"b" C = "C:\"`).values;
    expect([first, second, third].map((given) => given?.value)).toEqual(['C:\\temp', 'a\\"b', 'C:\\']);
  });

  test('an infix operator can name a constant', () => {
    const { replacements } = read(String.raw`CONSTANTS \prec <- Less ++ <- Add N <- [M] Three`);
    expect(replacements.map(({ name }) => name.text)).toEqual(['\\prec', '++', 'N']);
  });

  test('a configuration can follow the module in a .tla file', () => {
    const block = (name: string, most: number): string =>
      `---- CONFIG ${name} ----\nCONSTANT N = ${most}\n====\n`;
    const parsed = (text: string) =>
      parseConfig(new Source('spec.tla', `---- MODULE spec ----\n====\n${text}`));
    expect(parsed(block('spec', 2)).value.values[0]?.value).toBe(2);
    expect(parsed(block('other', 2)).value.values[0]?.value).toBe(2);
    const { value, diagnostics } = parsed(block('other', 1) + block('spec', 2));
    expect(diagnostics).toEqual([]);
    const [given] = value.values;
    expect(given?.value).toBe(2);
    expect(given?.span.source.positionAt(given.span.start)).toMatchObject({ line: 7, column: 10 });
    expect(parsed('').diagnostics[0]?.message).toBe('This file has no configuration for spec.');
  });

  test('a statement without effect gets a warning', () => {
    const { diagnostics } = parseConfig(new Source('M.cfg', '_PERIODIC P _RL_REWARD R'));
    expect(diagnostics.map(({ severity, span }) => [severity, span.start])).toEqual([
      ['warning', 0],
      ['warning', 12],
    ]);
  });

  test('a statement may have all its names commented out', () => {
    const config = read('INVARIANTS\n\\* TypeOK\nPROPERTIES\nSPECIFICATION Spec\nCONSTRAINT');
    expect([config.invariants, config.properties, config.constraints]).toEqual([[], [], []]);
    expect(config.specification?.text).toBe('Spec');
  });

  test('the last CHECK_DEADLOCK wins, and the default is unset', () => {
    expect(read('CHECK_DEADLOCK TRUE').checkDeadlock).toBe(true);
    expect(read('').checkDeadlock).toBeUndefined();
  });
});

describe('configuration errors are reported with their position', () => {
  const cases: readonly (readonly [text: string, ...problems: readonly string[]])[] = [
    ['INVARIANTZ A', '1:1 MP110 Expected a statement such as CONSTANTS or INVARIANT, but found INVARIANTZ. (Did you mean INVARIANT?)'],
    ['CONSTANT N', '1:11 MP110 Expected = or <- after N, but found the end of the file. (Write N = 3, or N <- Definition.)'],
    ['CONSTANT N = ', '1:14 MP110 Expected a value, but found the end of the file.'],
    ['CONSTANT N = {1, "a"}', '1:21 MP110 Attempted to check equality of the integer 1 with the string "a"'],
    ['CONSTANT N = {1', '1:16 MP110 Expected }, but found the end of the file.'],
    ['VIEW\nCHECK_DEADLOCK maybe', '2:1 MP110 Expected a name after VIEW, but found CHECK_DEADLOCK.', '2:16 MP110 Expected TRUE or FALSE after CHECK_DEADLOCK, but found maybe. (Write CHECK_DEADLOCK TRUE or CHECK_DEADLOCK FALSE.)'],
    ['SPECIFICATION A B', '1:17 MP110 SPECIFICATION takes only one name.'],
    ['CONSTANT N = 1\nINVARAINT A', '2:1 MP110 Expected = or <- after INVARAINT, but found A. (Did you mean INVARIANT?)'],
    ['CONSTANT N = 1\nInvariants A', '2:1 MP110 Expected = or <- after Invariants, but found A. (Did you mean INVARIANTS?)'],
    ['SPECIFICATION A\nPROPERTIE B', '2:1 MP110 SPECIFICATION takes only one name. (Did you mean PROPERTIES?)'],
    ['invariant A', '1:1 MP110 Expected a statement such as CONSTANTS or INVARIANT, but found invariant. (Did you mean INVARIANT?)'],
    ['CONSTANT N = ;', '1:14 MP101 Unexpected character ";". (Remove it. Statements in a configuration need no terminator.)', '1:15 MP110 Expected a value, but found the end of the file.'],
    ['(* open', '1:1 MP102 This comment is never closed. (Close every `(*` with its own `*)`. Comments nest.)'],
    ['CONSTANT N = 99999999999999999999', '1:14 MP110 This number is too large.'],
  ]; // prettier-ignore
  test.each(cases)('%j', (text, ...expected) => {
    expect(problems(text)).toEqual(expected);
  });

  const habits: readonly (readonly [text: string, place: string, remedy: string])[] = [
    ['// three\nCONSTANT N = 3', '1:1 MP102', 'Start a comment with'],
    ['CONSTANT N = 3 # three nodes\nINVARIANT A', '1:16 MP102', 'Start a comment with'],
    ['/* three\nnodes */ CONSTANT N = 3', '1:1 MP102', 'Start a comment with'],
    ['INVARIANT Ok; CONSTANT N = 3', '1:13 MP101', 'Remove it. Statements'],
    ["CONSTANT N = 'one'", '1:14 MP101', '"one"'],
    ['CONSTANT N = 0.5', '1:14 MP101', 'smaller unit'],
    ['CONSTANT N == 3', '1:12 MP110', 'Write N = 3'],
    ['N = 3', '1:1 MP110', 'Write CONSTANT before it'],
    ['CONSTANT N <- 3', '1:15 MP110', 'Write N = ... to assign'],
    ['CONSTANT N = 1 + 2', '1:16 MP110', 'define it in the spec'],
    ['CONSTANT N = [1, 2]', '1:15 MP110', '<<1, 2>>'],
    ['CONSTANT N = true', '1:14 MP110', 'Write TRUE'],
    ['INVARIANT: Ok', '1:10 MP110', 'Write INVARIANT Ok.'],
    ['INVARIANT "Ok"', '1:11 MP110', 'without quotes'],
    ['INVARIANT x # 0', '1:13 MP110', 'Define the formula in the spec'],
    ['CHECK_DEADLOCK false', '1:16 MP110', 'Write CHECK_DEADLOCK FALSE.'],
  ];
  test.each(habits)('the common mistake %j gets one diagnostic, with a hint', (text, place, remedy) => {
    const [only, ...others] = problems(text);
    expect(only).toMatch(new RegExp(`^${place} `));
    expect(only).toContain(remedy);
    expect(others).toEqual([]);
  });

  test('operators that look like foreign comments can be replaced', () => {
    const { replacements } = read('CONSTANT # <- Differs // <- Half -- <- Less');
    expect(replacements.map(({ name }) => name.text)).toEqual(['#', '//', '--']);
  });

  test('parsing continues after an error', () => {
    const { value, diagnostics } = parseConfig(new Source('M.cfg', 'CONSTANT N = = 3\nINVARIANT A'));
    expect(diagnostics).toHaveLength(1);
    expect(value.invariants.map(({ text }) => text)).toEqual(['A']);
  });
});

describe('constants on the command line', () => {
  test('a value is distinguished from a replacement', () => {
    expect(parseConstant(new Source('--const', 'N = 3')).value.values).toHaveLength(1);
    expect(parseConstant(new Source('--const', 'N <- M')).value.replacements).toHaveLength(1);
  });

  test('a second assignment in one argument is an error', () => {
    expect(parseConstant(new Source('--const', 'N = 3 M = 4')).diagnostics).toHaveLength(1);
  });
});
