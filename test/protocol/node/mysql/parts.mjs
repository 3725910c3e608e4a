// Runs the parts of a program. Prints a line for each: its name, a tab, and "ok" or what went wrong.

const { DB_HOST: host, DB_PORT: port, DB_USER: user, DB_NAME: database } = process.env;

export const address = { host, port: Number(port), user, database };

export async function runParts(parts) {
  for (const [name, work] of Object.entries(parts)) {
    try {
      await work();
      console.log(`${name}\tok`);
    } catch (error) {
      console.log(`${name}\t${[error.message, error.sql, error.stack].join(" ").replace(/\s+/g, " ")}`);
    }
  }
}
