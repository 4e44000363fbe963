import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Plain } from '../../../../runtime/index.ts';
import { outputTo } from '../fixtures.ts';
import {
  bookings,
  compilers,
  expectAllFinish,
  expectDryRunRefusesAddedStep,
  expectSameListing,
  factoryFrom,
  Office,
  unpackedInvoices,
} from './invoices-suite.ts';
import type { Sample } from './invoices-suite.ts';

/** The notes of `noted` are so long that its row is stored as a patch. */
function inDirectory(booked: Plain[] = []): Sample {
  const folder = unpackedInvoices();
  const options = { directory: join(folder, 'data') };
  return {
    folder,
    source: 'data',
    noteLength: 5000,
    open: async () => ({ options, rows: outputTo(booked) }),
  };
}

describe('the invoices that 0.3.0 stored in a directory', () => {
  it('read the same in mpcal-ts state', () => expectSameListing(inDirectory()));

  it('fail a dry run if a step is added behind their call', () =>
    expectDryRunRefusesAddedStep(inDirectory()));

  it.each(compilers)('resume from every status and version, with a module of %s', async (compiler) => {
    const booked: { id: string | number; amount: number }[] = [];
    await expectAllFinish(new Office(inDirectory(booked), await factoryFrom(compiler)), 1);
    expect(Object.fromEntries(booked.map(({ id, amount }) => [id, amount]))).toEqual(bookings);
    expect(booked).toHaveLength(Object.keys(bookings).length);
  });
});
