/** Runs before each test file that shares its process with others. */
import { forgetProcessWarnings } from '../../catalogue/options.ts';
import { clearRegisters } from '../../runtime/tla/modules/tlc.ts';
import { setStandIns } from '../../runtime/tla/stand-ins.ts';

clearRegisters();
forgetProcessWarnings();
setStandIns(undefined);

// Tests of crashes abandon their contexts. Those would report a deadlock if the worker fell idle before vitest ends it.
setInterval(() => undefined, 2 ** 30);
