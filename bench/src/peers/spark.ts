import { resolve } from 'node:path';
import { runProgram } from './processes.js';

const SPARK = '4.3.0';
const VENV = resolve(import.meta.dirname, '../../../tools/testing/clients/venv.sh');

/** The path of a Python that has PySpark. The first call installs it. */
export async function sparkPython(): Promise<string> {
  return (await runProgram('bash', [VENV, `spark-${SPARK}`, `pyspark==${SPARK}`])).trim();
}
