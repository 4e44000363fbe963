/** The messages and methods of etcd's v3 API that raftkvs serves. Field names are etcd's, in camel case. */
import type { StoredPair } from '../protocol/operations.ts';
import {
  boolean,
  bytes,
  enumeration,
  hexId,
  int64,
  integer,
  list,
  Message,
  message,
  text,
  unsignedHexId,
} from './protobuf.ts';
import type { Of } from './protobuf.ts';

/** Each enumeration lists its names in the order of their numbers. */
export const sortOrders = ['none', 'ascend', 'descend'] as const;
export const sortTargets = ['key', 'version', 'created', 'modified', 'value'] as const;
export const compareResults = ['=', '>', '<', '!='] as const;
export const compareTargets = ['version', 'created', 'modified', 'value', 'lease'] as const;
export const eventTypes = ['put', 'delete'] as const;
export const watchFilters = ['noPut', 'noDelete'] as const;
export const alarmActions = ['get', 'activate', 'deactivate'] as const;
export const alarmTypes = ['none', 'noSpace', 'corrupt'] as const;

export const ResponseHeader = message({
  clusterId: [1, unsignedHexId],
  memberId: [2, integer],
  revision: [3, integer],
  raftTerm: [4, integer],
});
export type ResponseHeader = Of<typeof ResponseHeader>;

/** This one has the store's names, so that a pair needs no conversion. */
export const KeyValue = message<StoredPair>({
  key: [1, bytes],
  created: [2, integer, 'create_revision'],
  modified: [3, integer, 'mod_revision'],
  version: [4, integer],
  value: [5, bytes],
  lease: [6, hexId],
});

const header = [1, ResponseHeader] as const;
const range = { key: [1, bytes], rangeEnd: [2, bytes] } as const;
export const Empty = message({});
const HeaderOnly = message({ header });

export const RangeRequest = message({
  ...range,
  limit: [3, integer],
  revision: [4, integer],
  sortOrder: [5, enumeration('NONE', 'ASCEND', 'DESCEND')],
  sortTarget: [6, enumeration('KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE')],
  serializable: [7, boolean],
  keysOnly: [8, boolean],
  countOnly: [9, boolean],
  minModRevision: [10, integer],
  maxModRevision: [11, integer],
  minCreateRevision: [12, integer],
  maxCreateRevision: [13, integer],
});
export type RangeRequest = Of<typeof RangeRequest>;

export const RangeResponse = message({
  header,
  kvs: [2, KeyValue.list],
  more: [3, boolean],
  count: [4, integer],
});
export type RangeResponse = Of<typeof RangeResponse>;

const PutRequest = message({
  key: [1, bytes],
  value: [2, bytes],
  lease: [3, hexId],
  prevKv: [4, boolean],
  ignoreValue: [5, boolean],
  ignoreLease: [6, boolean],
});
export type PutRequest = Of<typeof PutRequest>;

const PutResponse = message({ header, prevKv: [2, KeyValue] });
export type PutResponse = Of<typeof PutResponse>;

const DeleteRangeRequest = message({ ...range, prevKv: [3, boolean] });
export type DeleteRangeRequest = Of<typeof DeleteRangeRequest>;

const DeleteRangeResponse = message({ header, deleted: [2, integer], prevKvs: [3, KeyValue.list] });
export type DeleteRangeResponse = Of<typeof DeleteRangeResponse>;

const Compare = message({
  result: [1, enumeration('EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL')],
  target: [2, enumeration('VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE')],
  key: [3, bytes],
  version: [4, integer, 'oneOf'],
  createRevision: [5, integer, 'oneOf'],
  modRevision: [6, integer, 'oneOf'],
  value: [7, bytes, 'oneOf'],
  lease: [8, hexId, 'oneOf'],
  rangeEnd: [64, bytes],
});
export type Compare = Of<typeof Compare>;

export interface RequestOp {
  readonly requestRange: RangeRequest | undefined;
  readonly requestPut: PutRequest | undefined;
  readonly requestDeleteRange: DeleteRangeRequest | undefined;
  readonly requestTxn: TxnRequest | undefined;
}

export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}

export interface ResponseOp {
  readonly responseRange: RangeResponse | undefined;
  readonly responsePut: PutResponse | undefined;
  readonly responseDeleteRange: DeleteRangeResponse | undefined;
  readonly responseTxn: TxnResponse | undefined;
}

export interface TxnResponse {
  readonly header: ResponseHeader | undefined;
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOp[];
}

const RequestOp: Message<RequestOp> = new Message<RequestOp>(() => ({
  requestRange: [1, RangeRequest, 'oneOf'],
  requestPut: [2, PutRequest, 'oneOf'],
  requestDeleteRange: [3, DeleteRangeRequest, 'oneOf'],
  requestTxn: [4, TxnRequest, 'oneOf'],
}));

const TxnRequest = message<TxnRequest>({
  compare: [1, Compare.list],
  success: [2, RequestOp.list],
  failure: [3, RequestOp.list],
});

const ResponseOp: Message<ResponseOp> = new Message<ResponseOp>(() => ({
  responseRange: [1, RangeResponse, 'oneOf'],
  responsePut: [2, PutResponse, 'oneOf'],
  responseDeleteRange: [3, DeleteRangeResponse, 'oneOf'],
  responseTxn: [4, TxnResponse, 'oneOf'],
}));

const TxnResponse = message<TxnResponse>({
  header,
  succeeded: [2, boolean],
  responses: [3, ResponseOp.list],
});

const WatchCreateRequest = message({
  ...range,
  startRevision: [3, integer],
  progressNotify: [4, boolean],
  filters: [5, list(enumeration('NOPUT', 'NODELETE'))],
  prevKv: [6, boolean],
  watchId: [7, int64],
  fragment: [8, boolean],
});
export type WatchCreateRequest = Of<typeof WatchCreateRequest>;

export const WatchRequest = message({
  createRequest: [1, WatchCreateRequest, 'oneOf'],
  cancelRequest: [2, message({ watchId: [1, int64] }), 'oneOf'],
  progressRequest: [3, Empty, 'oneOf'],
});
export type WatchRequest = Of<typeof WatchRequest>;

export const WatchResponse = message({
  header,
  watchId: [2, int64],
  created: [3, boolean],
  canceled: [4, boolean],
  compactRevision: [5, integer],
  cancelReason: [6, text],
  fragment: [7, boolean],
  events: [
    11,
    message({ type: [1, enumeration('PUT', 'DELETE')], kv: [2, KeyValue], prevKv: [3, KeyValue] }).list,
  ],
});
export type WatchResponse = Of<typeof WatchResponse>;

const LeaseId = message({ id: [1, hexId, 'ID'] });
const lease = { header, id: [2, hexId, 'ID'], ttl: [3, integer, 'TTL'] } as const;

const Member = message({
  id: [1, integer, 'ID'],
  name: [2, text],
  peerUrls: [3, list(text), 'peerURLs'],
  clientUrls: [4, list(text), 'clientURLs'],
  isLearner: [5, boolean, 'isLearner'],
});

const StatusResponse = message({
  header,
  version: [2, text],
  dbSize: [3, integer, 'dbSize'],
  leader: [4, integer],
  raftIndex: [5, integer, 'raftIndex'],
  raftTerm: [6, integer, 'raftTerm'],
  raftAppliedIndex: [7, integer, 'raftAppliedIndex'],
  errors: [8, list(text)],
  dbSizeInUse: [9, integer, 'dbSizeInUse'],
  isLearner: [10, boolean, 'isLearner'],
});

function method<Request, Response>(service: string, request: Message<Request>, response: Message<Response>) {
  return { service: `etcdserverpb.${service}`, request, response };
}

export const methods = {
  Range: method('KV', RangeRequest, RangeResponse),
  Put: method('KV', PutRequest, PutResponse),
  DeleteRange: method('KV', DeleteRangeRequest, DeleteRangeResponse),
  Txn: method('KV', TxnRequest, TxnResponse),
  Compact: method('KV', message({ revision: [1, integer], physical: [2, boolean] }), HeaderOnly),
  Watch: method('Watch', WatchRequest, WatchResponse),
  LeaseGrant: method('Lease', message({ ttl: [1, integer, 'TTL'], id: [2, hexId, 'ID'] }), message(lease)),
  LeaseRevoke: method('Lease', LeaseId, HeaderOnly),
  LeaseKeepAlive: method('Lease', LeaseId, message(lease)),
  LeaseTimeToLive: method(
    'Lease',
    message({ id: [1, hexId, 'ID'], keys: [2, boolean] }),
    message({ ...lease, grantedTtl: [4, integer, 'grantedTTL'], keys: [5, list(bytes)] }),
  ),
  LeaseLeases: method('Lease', Empty, message({ header, leases: [2, LeaseId.list] })),
  MemberList: method('Cluster', Empty, message({ header, members: [2, Member.list] })),
  Status: method('Maintenance', Empty, StatusResponse),
  Alarm: method(
    'Maintenance',
    message({
      action: [1, enumeration('GET', 'ACTIVATE', 'DEACTIVATE')],
      memberId: [2, unsignedHexId, 'memberID'],
      alarm: [3, enumeration('NONE', 'NOSPACE', 'CORRUPT')],
    }),
    message({
      header,
      alarms: [
        2,
        message({ memberId: [1, integer, 'memberID'], alarm: [2, enumeration('NONE', 'NOSPACE', 'CORRUPT')] })
          .list,
      ],
    }),
  ),
  Authenticate: method('Auth', Empty, HeaderOnly),
  AuthStatus: method('Auth', Empty, HeaderOnly),
};

export type MethodName = keyof typeof methods;
export type RequestOf<Name extends MethodName> = Of<(typeof methods)[Name]['request']>;
export type ResponseOf<Name extends MethodName> = Of<(typeof methods)[Name]['response']>;

export function pathOf(name: MethodName): string {
  return `/${methods[name].service}/${name}`;
}
