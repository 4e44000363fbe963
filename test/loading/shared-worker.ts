/** Runs before each test file that shares its process with others. */
import { clearRegisters } from '../../runtime/tla/modules/tlc.ts';

clearRegisters();

// Tests of crashes abandon their contexts. Those would report a deadlock if the worker fell idle before vitest ends it.
setInterval(() => undefined, 2 ** 30);
