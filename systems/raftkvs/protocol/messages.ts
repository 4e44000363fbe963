/** The checks of incoming messages. Their types come from the spec's module RaftTypes. */
import { asFunction, asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Schema, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import type { MessageToClient, MessageToServer } from '../../../generated/raftkvs/raftkvs.ts';
import { mostServers } from '../config/schema.ts';
import { lowestGuest } from './node-ids.ts';
import { hashCharacters, isStorable } from './requests.ts';

export function serverMessageSchema(numServers: number): Schema<MessageToServer> {
  return model({ NumServers: numServers }).schemas.MessageToServer;
}

/** A client need not know the size of its cluster, so it allows the largest. */
export function clientMessageSchema(): Schema<MessageToClient> {
  return model({ NumServers: mostServers }).schemas.MessageToClient;
}

export function senderOf(message: Value): Value {
  return fieldOf(message, 'msource');
}

/** Completes the schema with what the spec does not know: who received the message, its size in bytes, and the guests. */
export function suitsServer(id: number, message: Value): boolean {
  const fields = asFunction(message);
  if (fields.get('mdest') !== id) return false;
  const command = fields.get('mcmd');
  if (command !== undefined) return isSmall(command) && isProper(asFunction(command), senderOf(message));
  const entries = fields.get('mentries');
  return (
    entries === undefined ||
    asTuple(entries)
      .toArray()
      .every((entry) => isSmall(fieldOf(entry, 'cmd')))
  );
}

/** The cluster counts a session upwards, and an overflow in a committed entry would stop every server for good. */
const highestSession = 2 ** 52;

/** Refuses requests that no client sends. Entries are not checked, since a follower must accept its leader's log. */
function isProper(command: TlaFunctionLike, client: Value): boolean {
  const [session, expected, from] = [
    command.get('session') as number,
    command.get('expected'),
    command.get('from'),
  ];
  if (expected !== undefined && !isStorable('', (asTuple(expected).toArray()[0] ?? '') as string))
    return false;
  if (from !== undefined && !isStorable((from as string).slice(0, -1), '')) return false;
  if ((client as number) < lowestGuest) return session <= highestSession;
  // Only negative sessions expire, and a peer can make up any number of guests.
  return command.get('type') === 'open' ? command.get('value') === 'guest' : session < 0;
}

function isSmall(command: Value): boolean {
  const once = asFunction(command).get('once');
  const isHash = (name: string): boolean => (fieldOf(once as Value, name) as string).length <= hashCharacters;
  if (once !== undefined && !(isHash('key') && isHash('digest'))) return false;
  return isStorable(fieldOf(command, 'key') as string, fieldOf(command, 'value') as string);
}
