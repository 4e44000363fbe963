/**
 * The reads of earlier revisions in a transaction that goes through the log. Only the leader has an index of the history,
 * so every server would scan all later changes for each of them. The past does not change, so a query can read it first.
 */
import { mostOperations } from '../protocol/operation-checks.ts';
import { wholeRange } from '../protocol/operations.ts';
import type {
  KeyOperation,
  Result,
  ResultOf,
  Transaction,
  TransactionResult,
} from '../protocol/operations.ts';
import { readWithRoom } from './results.ts';
import type { Backend, Call } from './service.ts';

type Answers = ReadonlyMap<KeyOperation, ResultOf<'pairs'>>;

/** Costs nothing, and has the revision at its place in the transaction. */
const placeholder: KeyOperation = { ...wholeRange({ key: '', end: [] }), shows: 'count' };

/** Gives the result of `write(transaction)`. */
export async function withPastReadFirst(
  backend: Backend,
  transaction: Transaction,
  call: Call,
  write: (transaction: Transaction) => Promise<Result>,
): Promise<Result> {
  const reads = pastReadsIn(transaction).slice(0, mostOperations);
  if (reads.length === 0) return await write(transaction);
  const query = await readWithRoom(call, () =>
    backend.execute({ op: 'txn', compare: [], success: reads, failure: [] }, call),
  );
  // A refusal counts only if the comparisons choose the list of that read.
  if (query.kind !== 'txn') return await write(transaction);
  const found = query.results as readonly ResultOf<'pairs'>[];
  const answers: Answers = new Map(reads.map((read, index) => [read, found[index] as ResultOf<'pairs'>]));
  const result = await write(withoutAnswered(transaction, answers));
  return result.kind === 'txn' ? withAnswers(result, transaction, answers) : result;
}

function pastReadsIn(operation: KeyOperation): readonly KeyOperation[] {
  if (operation.op === 'txn') return [...operation.success, ...operation.failure].flatMap(pastReadsIn);
  return operation.op === 'range' && operation.revision > 0 ? [operation] : [];
}

function withoutAnswered(transaction: Transaction, answers: Answers): Transaction {
  const replace = (operation: KeyOperation): KeyOperation => {
    if (operation.op === 'txn') return withoutAnswered(operation, answers);
    return answers.has(operation) ? placeholder : operation;
  };
  return {
    ...transaction,
    success: transaction.success.map(replace),
    failure: transaction.failure.map(replace),
  };
}

function withAnswers(
  result: TransactionResult,
  transaction: Transaction,
  answers: Answers,
): TransactionResult {
  const results = result.results.map((inner, index) => {
    const operation = (result.ok ? transaction.success : transaction.failure)[index] as KeyOperation;
    if (operation.op === 'txn') return withAnswers(inner as TransactionResult, operation, answers);
    const answer = answers.get(operation);
    return answer === undefined ? inner : { ...answer, revision: inner.revision };
  });
  return { ...result, results };
}
