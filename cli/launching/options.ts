import type { Argv } from 'yargs';
import { configOption, severalValues } from '../options.ts';

export interface ConstantArguments {
  readonly config: string | undefined;
  readonly const: string[];
}

/** Declares `-c` and `--const`. */
export function withConstants<T>(yargs: Argv<T>): Argv<T & ConstantArguments> {
  return yargs.option('config', configOption).option('const', {
    ...severalValues,
    describe: "Set a constant: 'N=3' or 'N<-Definition'; can be repeated",
  });
}
