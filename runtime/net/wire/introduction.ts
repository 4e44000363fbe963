import { encodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { readAddress } from '../address.ts';
import { NetworkError } from '../errors.ts';

/**
 * The details a process announces when a connection opens. Older versions do not know about introductions, so the text
 * travels in a field they treat as opaque: a link's random name (reliable), or the id of an unknown mailbox (relaxed).
 */
export interface Introduction {
  /** The `host:port` the process listens on. Empty if it has no address that peers can dial. */
  readonly address: string;
  /** Capabilities defined by the host program. */
  readonly features: readonly string[];
}

/** An introduction and a random id must fit in one handshake field. */
const limitCharacters = 480;
/** The part of that limit available for features. */
const featuresLimitCharacters = 240;
const featurePattern = /^[\w.:/+-]+$/;

/** Throws NetworkError `OPTION_INVALID` for features that cannot be announced. */
export function checkFeatures(features: readonly string[]): void {
  const wrong = features.find((feature) => !featurePattern.test(feature));
  if (wrong !== undefined) {
    throw new NetworkError(
      'OPTION_INVALID',
      `features has ${JSON.stringify(wrong)}, but a feature consists of letters, digits and any of _ . : / + -`,
    );
  }
  const characters = features.join(' ').length;
  if (characters > featuresLimitCharacters) {
    throw new NetworkError(
      'OPTION_INVALID',
      `features take ${characters} characters together, but there is room for ${featuresLimitCharacters}`,
    );
  }
}

/** @param firstWord The id that carries the introduction. It must not contain spaces. */
export function introductionText(firstWord: string, { address, features }: Introduction): string {
  const text = [firstWord, address, ...features].join(' ');
  return text.length <= limitCharacters ? text : [firstWord, '', ...features].join(' ');
}

/** Parses the output of `introductionText`. Returns undefined for the single word that older versions send. */
export function readIntroduction(text: string): Introduction | undefined {
  const [, address, ...features] = text.split(' ');
  if (address === undefined || !features.every((feature) => featurePattern.test(feature))) return undefined;
  return { address: readAddress(address) === undefined ? '' : address, features };
}

/** Prefixes of the ids that carry introductions on relaxed connections. */
const idWords = { usual: 'mpcal-ts', urgent: 'mpcal-ts/urgent' } as const;

/** @param isUrgent True if the connection carries urgent messages. */
export function introductionId(introduction: Introduction, isUrgent: boolean): Uint8Array {
  return encodeValue(introductionText(isUrgent ? idWords.urgent : idWords.usual, introduction));
}

/** Returns undefined unless `introductionId` produced the id. */
export function readIntroductionId(
  id: Value,
): { readonly introduction: Introduction; readonly isUrgent: boolean } | undefined {
  if (typeof id !== 'string') return undefined;
  const isUrgent = id.startsWith(`${idWords.urgent} `);
  const introduction = isUrgent || id.startsWith(`${idWords.usual} `) ? readIntroduction(id) : undefined;
  return introduction === undefined ? undefined : { introduction, isUrgent };
}
