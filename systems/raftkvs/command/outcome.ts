import { isUtf8 } from 'node:buffer';
import { codeOf, messageOf } from '../../shared/text.ts';
import type { Pair } from '../client/pairs.ts';
import type { RequestKind } from '../protocol/request-kinds.ts';
import { quoteBytes, quoteWord } from './words.ts';

/** The answer to a command, in each form that raftkvs-client prints. */
export interface Outcome {
  /** For the prompt and for workloads. */
  readonly text: string;
  /** For a command on the command line, where the exit code tells the rest. */
  readonly bare: string | Uint8Array;
  /** For `--json`. It has the same form as in the HTTP API. */
  readonly data: object;
  /** Set if the answer is a no. */
  readonly miss?: 'notFound' | 'unexpected' | 'noLeader' | undefined;
}

/** These errors end the wait for an answer. After any other, a write has had no effect. */
const doubtfulCodes = ['RAFTKVS_NO_ANSWER', 'RAFTKVS_CLOSED', 'RAFTKVS_WRONG_CLUSTER', 'RAFTKVS_FAILED'];

/** The JSON form of a command's failure. */
export function failureData(error: unknown, command: RequestKind | undefined): ReturnType<typeof errorData> {
  const code = codeOf(error) ?? 'RAFTKVS_FAILED';
  return errorData(code, messageOf(error), command?.effect !== undefined && doubtfulCodes.includes(code));
}

export function errorData(code: string, message: string, mayHaveTakenEffect = false) {
  return { error: { code, message, mayHaveTakenEffect } };
}

export function stored(key: string, value: string): Outcome {
  return { text: pairLine(key, value), bare: '', data: { key } };
}

export function report(text: string, data: object): Outcome {
  return { text, bare: `${text}\n`, data };
}

export function pairLine(key: string, value: string): string {
  return `${quoteWord(key)} ${quoteWord(value)}`;
}

/** The line and the JSON form of a pair that need not be text. */
export function shownPair({ keyBytes, valueBytes }: Pair): Pick<Outcome, 'text' | 'data'> {
  return {
    text: `${quoteBytes(keyBytes)} ${quoteBytes(valueBytes)}`,
    data: { ...bytesField('key', keyBytes), ...bytesField('value', valueBytes) },
  };
}

export function bytesField(name: string, bytes: Uint8Array): object {
  const buffer = Buffer.from(bytes);
  return isUtf8(buffer) ? { [name]: buffer.toString() } : { [`${name}Base64`]: buffer.toString('base64') };
}
