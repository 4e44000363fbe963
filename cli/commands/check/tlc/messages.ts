/** A message in TLC's tool mode (`-tool`). Nested messages are part of its text. */
export interface TlcMessage {
  /** A code from TLC's class EC. */
  readonly code: number;
  readonly isError: boolean;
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

/** `Starting...`, after the parser has finished. */
const starting = 2185;

/** The severities in TLC's class MP for errors in the spec and in TLC itself. */
const errorSeverities = ['1', '2'];

interface OpenMessage {
  readonly code: number;
  readonly isError: boolean;
  text: string;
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
    const code = Number(mark[2]);
    if (mark[1] === 'STARTMSG')
      open.push({ code, isError: errorSeverities.includes(mark[3] ?? ''), text: '' });
    else if (open.at(-1)?.code === code) {
      const message = open.pop() as OpenMessage;
      if (open.length > 0) take(message.text);
      else messages.push({ ...message, text: message.text.trim() });
      if (code === starting) parsed = rest.length;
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
