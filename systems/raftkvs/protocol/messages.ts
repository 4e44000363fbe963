import { asTuple, fieldOf, isRecord, isTuple } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import {
  atMostOne,
  boolean,
  byField,
  either,
  functionOf,
  integer,
  natural,
  oneOf,
  record,
  sequenceOf,
  setOf,
  text,
  within,
} from '../../shared/shapes.ts';
import type { Check } from '../../shared/shapes.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { mostServers } from '../config/schema.ts';
import { serversOf, votersOf } from './members.ts';
import { NodeIds } from './node-ids.ts';
import { isStorable } from './requests.ts';
import { nil } from './server-variables.ts';

/**
 * Validates incoming messages against the shapes in the spec. A malformed message would cause an evaluation error in an
 * archetype, and a peer must not be able to crash a server.
 */

/** The fields common to all commands. Guests have negative sessions. */
const common = { session: integer, idx: natural, type: text, key: text, value: text };

const plainCommand = record(common);

/** Client commands that first-version servers do not support. */
const clientCommands = {
  delete: plainCommand,
  open: plainCommand,
  cas: record({ ...common, expected: atMostOne(text) }),
  list: record({ ...common, from: text, limit: natural }),
  server: record({ ...common, server: natural }),
};

/** True if the key and value fit in a message. */
function isSmall(command: Value): boolean {
  return isRecord(command) && isStorable(command.get('key') as string, command.get('value') as string);
}

const isPutOrGet = oneOf('get', 'put');
const command: Check = (value) =>
  plainCommand(value) && isRecord(value) && isPutOrGet(value.get('type') as Value) && isSmall(value);

const otherCommand = byField('type', clientCommands);
const anyCommand: Check = (value) => otherCommand(value) && isSmall(value);

/** A valid membership has at least one voter, only members as voters, and an incarnation for each server. */
function isCoherent(members: Value): boolean {
  const [servers, voters] = [serversOf(members), votersOf(members)];
  const lengthOf = (name: string): number => asTuple(fieldOf(members, name)).length;
  return (
    voters.length > 0 &&
    voters.every((id) => servers.has(id)) &&
    lengthOf('servers') === lengthOf('incarnations')
  );
}

/** Returns the validator for messages to server `id`. */
export function serverMessageCheck(config: RaftkvsConfig, id: number): Check {
  const ids = new NodeIds(config.numServers);
  // The cluster may gain servers and clients that this configuration does not list.
  const server = within(1, ids.lastServer);
  const client = within(ids.client(1), Number.MAX_SAFE_INTEGER);
  const peer: Check = (value) => value !== id && server(value);

  const membersShape = record({
    index: natural,
    cluster: text,
    servers: sequenceOf(text),
    incarnations: sequenceOf(record({ name: text, index: natural })),
    voters: setOf(server),
    leaving: setOf(server),
  });
  const members: Check = (value) => membersShape(value) && isCoherent(value);
  const loggedCommand = byField('type', {
    ...clientCommands,
    noop: plainCommand,
    members: record({ ...common, members }),
    server: record({ ...common, server: natural, refusal: text, members }),
    end: record({ ...common, unused: functionOf(client, natural) }),
  });
  const entry = record({
    term: natural,
    client: either(client, within(nil, nil)),
    cmd: either(command, loggedCommand),
  });
  const session = record({ session: integer, idx: natural, ok: boolean, nonce: natural });
  const content = record({
    data: functionOf(text, text),
    sessions: functionOf(client, session),
    last: isTuple,
    isLast: boolean,
  });

  const between = (fields: Readonly<Record<string, Check>>): Check => {
    const plain = { mtype: text, mterm: natural, msource: peer, mdest: within(id, id), ...fields };
    return either(record({ ...plain, mcluster: text, mlearner: text }), record(plain));
  };
  const request = (mcmd: Check): Check => {
    const plain = { mtype: text, mcmd, msource: client, mdest: within(id, id) };
    return either(record({ ...plain, mcluster: text }), record(plain));
  };
  const vote = between({ mlastLogTerm: natural, mlastLogIndex: natural });
  return byField('mtype', {
    rvq: vote,
    // A leader that resigns sends one to itself.
    rvp: between({ msource: server, mvoteGranted: boolean }),
    apq: between({
      mprevLogIndex: natural,
      mprevLogTerm: natural,
      mentries: sequenceOf(entry),
      mcommitIndex: natural,
    }),
    app: between({ msuccess: boolean, mmatchIndex: natural, mprevLogIndex: natural }),
    riq: between({ mround: natural }),
    rip: between({ mround: natural }),
    cpq: request(command),
    cgq: request(command),
    ccq: request(anyCommand),
    pvq: vote,
    pvp: between({ masked: natural, mvoteGranted: boolean }),
    isq: between({
      mindex: natural,
      mindexTerm: natural,
      mmembers: members,
      mopened: natural,
      mpart: natural,
      mcontent: atMostOne(content),
    }),
    isp: between({ mindex: natural, mpart: natural, masked: natural }),
    jnq: between({}),
    jnp: between({ mincarnation: text, misEmpty: boolean }),
  });
}

/** Returns the validator for messages to clients. A client need not know the size of its cluster. */
export function clientMessageCheck(): Check {
  const server = within(1, new NodeIds(mostServers).lastServer);
  const result = { session: integer, idx: natural, key: text, value: text, ok: boolean };
  const listed = sequenceOf(
    (pair) => isTuple(pair) && pair.length === 2 && text(pair.at(0) as Value) && text(pair.at(1) as Value),
  );
  const response = (check: Check): Check => {
    const fields = {
      mtype: text,
      msuccess: boolean,
      mresponse: check,
      // Nil if the request has failed.
      mleaderHint: either(server, within(nil, nil)),
      msource: server,
      mdest: natural,
    };
    return either(record(fields), record({ ...fields, mservers: sequenceOf(text) }));
  };
  const [plain, opened, found] = [
    record(result),
    record({ ...result, opened: integer }),
    record({ ...result, found: listed }),
  ];
  return byField('mtype', {
    cpp: response(plain),
    cgp: response(plain),
    ccp: response((value) => plain(value) || opened(value) || found(value)),
  });
}
