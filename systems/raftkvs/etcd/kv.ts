import { nodeEnvironment } from 'mpcal-ts/runtime';
import { isReadOnly, noLease } from '../protocol/operations.ts';
import type { Comparison, KeyOperation, OperationOf, Result, Transaction } from '../protocol/operations.ts';
import { compareResults, compareTargets } from './messages.ts';
import type {
  Compare,
  DeleteRangeRequest,
  DeleteRangeResponse,
  PutRequest,
  PutResponse,
  RequestOp,
  ResponseHeader,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from './messages.ts';
import { Pacer } from './pacer.ts';
import { readRange } from './paging.ts';
import { withPastReadFirst } from './past-reads.ts';
import type { Draft } from './protobuf.ts';
import { rangeOperation, rangeResponse } from './ranges.ts';
import { readWithRoom, writeWithRoom } from './results.ts';
import { isSerializable, SerializableBackend } from './serializable.ts';
import { accepted, keyRangeOf, requireKey } from './service.ts';
import type { Backend, Call, Service } from './service.ts';
import { checked, etcdError } from './statuses.ts';
import { afterWatchStarts } from './watch-order.ts';

type Header = Draft<ResponseHeader>;

export function kvService(backend: Backend): Service {
  const pacer = new Pacer(nodeEnvironment().clock);
  const write = (operation: KeyOperation, call: Call): Promise<Result> =>
    writeWithRoom(backend, call, operation, () =>
      afterWatchStarts(call, () =>
        pacer.run(call.exchange.connection, () => backend.execute(operation, call)),
      ),
    );
  let compacted = -1;
  const reader = (serializable: boolean): Backend =>
    serializable ? new SerializableBackend(backend, compacted) : backend;
  return {
    Range: {
      role: 'read',
      unary: (request, call) => {
        if (!request.serializable) return readRange(backend, request, call);
        const local = new SerializableBackend(backend, compacted);
        return local.during(call, () => readRange(local, request, call));
      },
    },
    Put: {
      role: 'write',
      unary: async (request, call) => {
        const result = await write(checked(putOperation(request)), call);
        return putResponse(result, backend.header(result.revision));
      },
    },
    DeleteRange: {
      role: 'write',
      unary: async (request, call) => {
        const result = await write(checked(deleteOperation(request)), call);
        return deleteResponse(result, backend.header(result.revision));
      },
    },
    Txn: {
      role: 'read',
      unary: async (request, call) => {
        const transaction = transactionOf(request);
        const isWrite = !isReadOnly(transaction);
        if (isWrite) call.requireWriter();
        const operation = checked(transaction);
        const result = await (isWrite
          ? withPastReadFirst(backend, operation, call, (rest) => write(rest, call))
          : readWithRoom(call, () => reader(isSerializable(request)).execute(operation, call)));
        return txnResponse(request, result, backend.header(result.revision));
      },
    },
    Compact: {
      role: 'write',
      unary: async ({ revision }, call) => {
        const result = accepted<'done'>(await backend.execute({ op: 'compact', revision }, call));
        compacted = Math.max(compacted, revision);
        return { header: backend.header(result.revision) };
      },
    },
  };
}

function putOperation(request: PutRequest): OperationOf<'put'> {
  const { key, value, lease, ignoreValue: keepsValue, ignoreLease: keepsLease, prevKv: withPairs } = request;
  requireKey(request);
  if (keepsValue && value !== '') throw etcdError('valueProvided');
  if (keepsLease && lease !== noLease) throw etcdError('leaseProvided');
  return { op: 'put', key, value, lease, keepsValue, keepsLease, withPairs };
}

function deleteOperation(request: DeleteRangeRequest): OperationOf<'delete'> {
  requireKey(request);
  return { op: 'delete', ...keyRangeOf(request), withPairs: request.prevKv };
}

function transactionOf({ compare, success, failure }: TxnRequest): Transaction {
  return {
    op: 'txn',
    compare: compare.map(comparisonOf),
    success: success.map(operationOf),
    failure: failure.map(operationOf),
  };
}

function operationOf({ requestRange, requestPut, requestDeleteRange, requestTxn }: RequestOp): KeyOperation {
  if (requestRange !== undefined) return rangeOperation(requestRange);
  if (requestPut !== undefined) return putOperation(requestPut);
  if (requestDeleteRange !== undefined) return deleteOperation(requestDeleteRange);
  if (requestTxn !== undefined) return transactionOf(requestTxn);
  throw etcdError('keyNotFound');
}

function comparisonOf(compare: Compare): Comparison {
  requireKey(compare);
  const range = keyRangeOf(compare);
  const field = compareTargets[compare.target];
  const relation = compareResults[compare.result];
  const versionIs = (test: '<' | '>', operand: number): Comparison => ({
    ...range,
    field: 'version',
    relation: test,
    operand,
  });
  // In etcd, an unknown relation holds, unless there is no value to compare. An unknown field equals its operand.
  if (relation === undefined) return versionIs('>', field === 'value' ? 0 : -1);
  if (field === undefined) return versionIs(relation === '=' ? '>' : '<', -1);
  if (field === 'value' || field === 'lease') return { ...range, field, relation, operand: compare[field] };
  const { version, createRevision: created, modRevision: modified } = compare;
  return { ...range, field, relation, operand: { version, created, modified }[field] };
}

function putResponse(result: Result, header: Header): Draft<PutResponse> {
  const outcome = accepted<'done' | 'pairs'>(result);
  return { header, prevKv: outcome.kind === 'pairs' ? outcome.pairs[0] : undefined };
}

function deleteResponse(result: Result, header: Header): Draft<DeleteRangeResponse> {
  const { count, pairs } = accepted<'pairs'>(result);
  return { header, deleted: count, prevKvs: pairs };
}

function txnResponse(request: TxnRequest, result: Result, header: Header): Draft<TxnResponse> {
  const { ok, results } = accepted<'txn'>(result);
  const responses = (ok ? request.success : request.failure).map((inner, index) =>
    responseOf(inner, results[index] as Result),
  );
  return { header, succeeded: ok, responses };
}

/** As in etcd, an inner header has only the revision, and that of a nested transaction is empty. */
function responseOf({ requestRange, requestPut, requestTxn }: RequestOp, result: Result): Draft<ResponseOp> {
  const header = { revision: result.revision };
  if (requestRange !== undefined) return { responseRange: rangeResponse(requestRange, result, header) };
  if (requestPut !== undefined) return { responsePut: putResponse(result, header) };
  if (requestTxn !== undefined) return { responseTxn: txnResponse(requestTxn, result, {}) };
  return { responseDeleteRange: deleteResponse(result, header) };
}
