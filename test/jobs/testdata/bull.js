// Usage: bull.js PACKAGE PREFIX ROLE. See package app.
const [name, prefix, role] = process.argv.slice(2);
const library = require(name);
const Redis = require("ioredis");
const { createInterface } = require("node:readline");
const { setTimeout: sleep } = require("node:timers/promises");

const [host, port] = process.env.REDIS.split(":");
const connection = { host, port: Number(port) };
const open = (queue) =>
  name === "bull" ? new library(queue, { redis: connection, prefix }) : new library.Queue(queue, { connection, prefix });

function work() {
  const redis = new Redis(connection);
  const run = async (job) => {
    if (job.name === "fail") throw new Error("planned failure");
    while (!(await redis.exists("release"))) await sleep(200);
  };
  for (const queue of ["mail", "reports", "other"]) {
    if (name === "bull") open(queue).process("*", 8, run);
    else new library.Worker(queue, run, { connection, prefix, concurrency: 8 });
  }
}

async function produce() {
  const queues = {};
  for await (const line of createInterface({ input: process.stdin })) {
    const [command, queue, kind, delay, priority] = line.split(" ");
    queues[queue] ??= open(queue);
    if (command === "add") {
      await queues[queue].add(kind, {}, { delay: delay * 1000, priority: Number(priority), attempts: 5, backoff: 45000 });
    } else {
      await queues[queue][command]();
    }
    console.log("ok");
  }
}

({ work, produce })[role]();
