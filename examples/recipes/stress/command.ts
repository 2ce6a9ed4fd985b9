// SPDX-License-Identifier: Apache-2.0

export interface Job {
  /** Returns whether it has passed. */
  run(): Promise<boolean>;
  /** Cleans up, also after an error or a signal. */
  end(): Promise<void>;
}

/** Runs `bin/dev NAME`, and exits with 0 if it has passed, 1 if not, 2 for bad options and 3 if it could not finish. */
export async function runCommand<Options extends { help: boolean }>(
  name: string,
  usage: string,
  parse: () => Options,
  prepare: (options: Options) => Job,
): Promise<never> {
  let options: Options;
  try {
    options = parse();
  } catch (error) {
    console.error(`bin/dev ${name}: ${(error as Error).message}\nSee bin/dev ${name} --help`);
    process.exit(2);
  }
  if (options.help) {
    console.log(usage);
    process.exit(0);
  }
  const job = prepare(options);
  const stopped = new Promise<number>((resolve) => {
    for (const [signal, code] of [['SIGINT', 130], ['SIGTERM', 143]] as const) process.on(signal, () => resolve(code));
  });
  const status = await Promise.race([stopped, job.run().then((passed) => (passed ? 0 : 1))]).catch((error: unknown) => {
    console.error(`bin/dev ${name}: ${(error as Error).message}`);
    return 3;
  });
  await job.end();
  // After a signal or an error, clients of the removed cluster would keep the process alive.
  process.exit(status);
}
