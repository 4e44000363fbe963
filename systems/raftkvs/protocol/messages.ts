/** The checks of incoming messages. Their types come from the spec's module RaftTypes. */
import { asFunction, asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Schema, Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import type { MessageToClient, MessageToServer } from '../../../generated/raftkvs/raftkvs.ts';
import { mostServers } from '../config/schema.ts';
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

/** Completes the schema with two things that a type cannot know: who received the message, and its size in bytes. */
export function suitsServer(id: number, message: Value): boolean {
  const fields = asFunction(message);
  if (fields.get('mdest') !== id) return false;
  const command = fields.get('mcmd');
  if (command !== undefined) return isSmall(command);
  const entries = fields.get('mentries');
  return (
    entries === undefined ||
    asTuple(entries)
      .toArray()
      .every((entry) => isSmall(fieldOf(entry, 'cmd')))
  );
}

function isSmall(command: Value): boolean {
  const once = asFunction(command).get('once');
  const isHash = (name: string): boolean => (fieldOf(once as Value, name) as string).length <= hashCharacters;
  if (once !== undefined && !(isHash('key') && isHash('digest'))) return false;
  return isStorable(fieldOf(command, 'key') as string, fieldOf(command, 'value') as string);
}
