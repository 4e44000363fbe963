/** The checks of incoming messages. Their types come from the spec's module RaftTypes. */
import { asFunction, asTuple, fieldOf, fromValue } from 'mpcal-ts/runtime';
import type { Schema, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import type { MessageToClient, MessageToServer } from '../../../generated/raftkvs/raftkvs.ts';
import { lowestGuest } from '../config/node-ids.ts';
import { mostServers } from '../config/schema.ts';
import { shippedSpec } from '../module/compiled-spec.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { byteLengthOf, isStoredForm } from './bytes.ts';
import { faultOf, longestTtlSeconds, partBytes, sizeOfOperation } from './operation-checks.ts';
import { noLease } from './operations.ts';
import type { Operation } from './operations.ts';
import { clientFrameLimitBytes, hashCharacters, isStorable, requestLimitBytes } from './requests.ts';

export function serverMessageSchema(
  numServers: number,
  { model }: CompiledSpec = shippedSpec,
): Schema<MessageToServer> {
  return model({ NumServers: numServers }).schemas.MessageToServer;
}

/** A client need not know the size of its cluster, so it allows the largest. */
export function clientMessageSchema({ model }: CompiledSpec = shippedSpec): Schema<MessageToClient> {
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
  const content = fields.get('mcontent');
  if (content !== undefined) return elementsOf(content).every(isSafePart);
  return entries === undefined || elementsOf(entries).every((entry) => isSafeEntry(fieldOf(entry, 'cmd')));
}

/** Sessions and revisions count upwards, and an overflow in a committed entry would stop every server for good. */
const highestCount = 2 ** 52;

/** The most operations in a batch or a query. */
const largestBatch = 1_024;

function elementsOf(tuple: Value): readonly Value[] {
  return asTuple(tuple).toArray();
}

/** Refuses requests that no client sends. */
function isProper(command: TlaFunctionLike, client: Value): boolean {
  const key = command.get('key') as string;
  const value = command.get('value') as string;
  if (!isStoredForm(key) || !isStoredForm(value)) return false;
  const expected = command.get('expected');
  const from = command.get('from');
  if (expected !== undefined && !isStorable('', (elementsOf(expected)[0] ?? '') as string)) return false;
  if (from !== undefined && !isStorable((from as string).slice(0, -1), '')) return false;
  const end = command.get('end');
  const operations = command.get('ops');
  if (end !== undefined && !elementsOf(end).every((bound) => isBound(bound as string))) return false;
  if (operations !== undefined && !(key === '' && value === '' && isProperBatch(elementsOf(operations))))
    return false;
  const session = command.get('session') as number;
  if ((client as number) < lowestGuest) return session <= highestCount;
  // Only negative sessions expire, and a peer can make up any number of guests.
  return command.get('type') === 'open' ? value === 'guest' : session < 0;
}

/** The range of the longest key ends one byte later. */
function isBound(key: string): boolean {
  return isStoredForm(key) && byteLengthOf(key) <= requestLimitBytes + 1;
}

function isProperBatch(operations: readonly Value[]): boolean {
  if (operations.length > largestBatch) return false;
  let bytes = 0;
  for (const operation of operations) {
    bytes += checkedSizeOf(operation);
    if (bytes > clientFrameLimitBytes) return false;
  }
  return true;
}

/** `sizeOfOperation`, or Infinity if the operation has a fault. A get or a put of text needs no conversion. */
function checkedSizeOf(operation: Value): number {
  const fields = asFunction(operation);
  if (fields.get('lease') === noLease || fields.get('op') === 'get') {
    const key = fields.get('key') as string;
    const value = (fields.get('value') ?? '') as string;
    const bytes = Buffer.byteLength(key) + Buffer.byteLength(value);
    if (key.isWellFormed() && value.isWellFormed() && bytes <= requestLimitBytes) return partBytes + bytes;
  }
  const plain = fromValue(operation) as Operation;
  return faultOf(plain) === undefined ? sizeOfOperation(plain) : Infinity;
}

/** A follower must accept its leader's log, so it refuses only what it could not pass on or compute with. */
function isSafeEntry(command: Value): boolean {
  const operations = asFunction(command).get('ops');
  return isSmall(command) && (operations === undefined || elementsOf(operations).every(hasSafeTtl));
}

function hasSafeTtl(record: Value): boolean {
  return ((asFunction(record).get('ttl') ?? 0) as number) <= longestTtlSeconds;
}

/** The counters in a part of a snapshot leave room to count on. */
function isSafePart(content: Value): boolean {
  const store = asFunction(content).get('store');
  if (store === undefined) return true;
  const history = fieldOf(store, 'history');
  const leases = fieldOf(store, 'leases');
  const results = fieldOf(store, 'results');
  const isLow = (record: Value, name: string): boolean => (fieldOf(record, name) as number) <= highestCount;
  const everyRow = (record: Value, name: string, holds: (row: Value) => boolean): boolean => {
    const table = asFunction(fieldOf(record, name));
    return Array.from({ length: table.size }, (_, position) => table.valueAt(position)).every(holds);
  };
  return (
    isLow(store, 'revision') &&
    isLow(history, 'next') &&
    isLow(history, 'size') &&
    isLow(leases, 'stamp') &&
    isLow(results, 'size') &&
    everyRow(store, 'updated', (row) => isLow(row, 'version')) &&
    everyRow(history, 'changes', (row) => isLow(row, 'offset') && isLow(row, 'revision')) &&
    everyRow(leases, 'granted', hasSafeTtl) &&
    everyRow(results, 'recent', (row) => isLow(row, 'size'))
  );
}

function isSmall(command: Value): boolean {
  const once = asFunction(command).get('once');
  const isHash = (name: string): boolean => (fieldOf(once as Value, name) as string).length <= hashCharacters;
  if (once !== undefined && !(isHash('key') && isHash('digest'))) return false;
  const key = fieldOf(command, 'key') as string;
  const value = fieldOf(command, 'value') as string;
  return (
    isStorable(key, value) || (fieldOf(command, 'type') === 'watch' && isStorable('', value) && isBound(key))
  );
}
