/**
 * Reduces `MP201 «x»: message` to `MP201 «x»`, and `3:6 MP201 message` to `3:6 MP201`. One test asserts the text of
 * each message. The others use this, so that rewording a message changes one test.
 */
export function withoutMessages(problems: readonly string[]): readonly string[] {
  return problems.map((problem) => /^(\d+:\d+ MP\d+|.*?MP\d+ «.*?»)/s.exec(problem)?.[0] ?? problem);
}
