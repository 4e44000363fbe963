/** A message in TLC's tool mode (`-tool`). Nested messages are part of its text. */
export interface TlcMessage {
  /** A code from TLC's class EC. */
  readonly code: number;
  readonly kind: 'error' | 'warning' | 'other';
  readonly text: string;
}

/** TLC's output, split into messages and other text. */
export interface TlcPrint {
  readonly messages: readonly TlcMessage[];
  /** Text between messages: from the parser, the user's `Print` and Java. */
  readonly rest: string;
  /** The part of `rest` after evaluation starts, which is the spec's own output. */
  readonly printed: string;
}

/** Codes from TLC's class EC, and from 9000 on those of our launcher. */
export const code = {
  general: 1000,
  firstState: 2102,
  assumption: 2104,
  assumptionFailed: 2105,
  invariantInitial: 2107,
  propertyInitial: 2108,
  invariant: 2110,
  actionProperty: 2112,
  deadlock: 2114,
  temporal: 2116,
  noInitialState: 2118,
  backToState: 2122,
  assertion: 2132,
  computingInitialStates: 2189,
  initialStates: 2190,
  initialStatesUnderConstraint: 2191,
  starting: 2185,
  success: 2193,
  depth: 2194,
  statistics: 2199,
  progress: 2200,
  state: 2217,
  stuttering: 2218,
  postcondition: 2404,
  parsingFailed: 3002,
  coordinatorRuns: 7000,
  threadJoined: 9000,
  threadLost: 9001,
  propertyIgnored: 9002,
} as const;

/** The severities of TLC's class MP. 1 is an error in the spec, and 2 one in TLC itself. */
const kinds: Readonly<Record<string, TlcMessage['kind']>> = { 1: 'error', 2: 'error', 3: 'warning' };

type OpenMessage = Omit<TlcMessage, 'text'> & { text: string };

/** Returns a function that takes TLC's output in pieces, and reports the last line of each message as soon as it ends. */
export function messageListener(onMessage: (code: number, text: string) => void): (piece: string) => void {
  let lines: readonly string[] = [''];
  return (piece) => {
    const all = [...lines.slice(0, -1), ...`${lines.at(-1) ?? ''}${piece}`.split(/\r?\n/)];
    // The last line is incomplete.
    for (let index = lines.length - 1; index < all.length - 1; index++) {
      const number = /^@!@!@ENDMSG (\d+) /.exec(all[index] ?? '')?.[1];
      if (number !== undefined) onMessage(Number(number), all[index - 1] ?? '');
    }
    lines = all.slice(-2);
  };
}

/** Parses TLC's tool-mode output. Drops an unterminated message, which means that TLC was stopped while writing it. */
export function readTlcMessages(output: string): TlcPrint {
  const messages: TlcMessage[] = [];
  const open: OpenMessage[] = [];
  let rest = '';
  let parsed = 0;
  let end = 0;
  const take = (text: string): void => {
    const innermost = open.at(-1);
    if (innermost === undefined) rest += text;
    else innermost.text += text;
  };
  for (const mark of output.matchAll(/@!@!@(STARTMSG|ENDMSG) (\d+)(?::(\d+))? @!@!@(?:\r?\n)?/g)) {
    take(output.slice(end, mark.index));
    end = mark.index + mark[0].length;
    const number = Number(mark[2]);
    if (mark[1] === 'STARTMSG') open.push({ code: number, kind: kinds[mark[3] ?? ''] ?? 'other', text: '' });
    else if (open.at(-1)?.code === number) {
      const message = open.pop() as OpenMessage;
      if (open.length > 0) take(message.text);
      else messages.push({ ...message, text: message.text.trim() });
      if (number === code.starting) parsed = rest.length;
    }
  }
  if (open.length === 0) rest += output.slice(end);
  return { messages, rest, printed: parsed === 0 ? '' : rest.slice(parsed) };
}

/** Progress output, which never describes a problem. */
const chatter =
  /^(?:Parsing file|Semantic processing of module|Linting of module|TLC\d? .*Version|TLC Worker Version|Server \S+ unreachable|Picked up \w+:|Starting\.\.\.)/;

/**
 * Returns the last `most` characters of the relevant lines outside messages. They come from the parser, the spec or
 * Java.
 */
export function wordsOf({ rest }: Pick<TlcPrint, 'rest'>, most = 3000): string {
  const lines = rest.split(/\r?\n/).filter((line) => !chatter.test(line));
  return lines
    .map((line) => line.trimEnd())
    .join('\n')
    .replace(/\n{3,}/g, '\n\n')
    .trim()
    .slice(-most);
}
