/**
 * Prefixes arguments such as `-7 \\div 2` with a space, so that yargs does not parse them as options. Real options are
 * left alone unless they follow `--`.
 */
export function protectedArguments(args: readonly string[]): readonly string[] {
  const end = args.indexOf('--');
  const protect = (argument: string): string => (argument.startsWith('-') ? ` ${argument}` : argument);
  const before = end < 0 ? args : args.slice(0, end);
  const after = end < 0 ? [] : args.slice(end + 1);
  return [
    ...before.map((argument) => (isOption(argument) ? argument : protect(argument))),
    ...after.map(protect),
  ];
}

function isOption(argument: string): boolean {
  return /^--?[A-Za-z][\w-]*(=[\s\S]*)?$/.test(argument);
}

/** The argument as the user wrote it. */
export function withoutProtection(argument: string): string {
  return argument.startsWith(' -') ? argument.slice(1) : argument;
}
