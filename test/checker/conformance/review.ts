import type { TraceSpec } from '../../../checker/index.ts';
import { specOf } from './mail.ts';

const review = `---- MODULE Review ----
CONSTANT Reviewers
VARIABLES opinion, build, merged
Init == opinion = [r \\in Reviewers |-> "none"] /\\ build = "waiting" /\\ merged = FALSE
Approve(r) == /\\ opinion[r] = "none"
              /\\ opinion' = [opinion EXCEPT ![r] = "yes"]
              /\\ UNCHANGED <<build, merged>>
Build == build = "waiting" /\\ build' = "passed" /\\ UNCHANGED <<opinion, merged>>
Merge == /\\ ~merged
         /\\ build = "passed"
         /\\ \\A r \\in Reviewers : opinion[r] = "yes"
         /\\ merged' = TRUE
         /\\ UNCHANGED <<opinion, build>>
Next == Build \\/ Merge \\/ \\E r \\in Reviewers : Approve(r)
NeverMerged == ~merged
BuiltFirst == (\\E r \\in Reviewers : opinion[r] = "yes") => build = "passed"
====`;

/** A change is merged once every reviewer has approved it and the build has passed. */
export function reviewSpec(
  config = '',
  reviewers = 'CONSTANT Reviewers = {ann, ben}',
): ReturnType<typeof specOf> {
  return specOf('Review', review, `INIT Init NEXT Next ${reviewers} ${config}`);
}

export function plainSpec(body: string, config = ''): TraceSpec {
  return specOf('Plain', `---- MODULE Plain ----\nEXTENDS Naturals, Sequences\n${body}\n====`, config);
}

export function jsonLines(lines: readonly (object | string)[]): string {
  return lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n');
}
