// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import * as denyList from '../src/jwt-deny-list.js';
import * as otp from '../src/one-time-password.js';
import * as session from '../src/sessions.js';
import { noneOf, trial } from './trial.js';
import { countOf, until } from './wait.js';

export const sessions = trial(
  {
    name: 'sessions',
    promise: 'a logout is final',
    mistake: 'read, change, write back',
    correct: session.update,
    naive: async (redis, id, field, value) => {
      const fields = await redis.hgetall(`session:${id}`);
      if (fields.user === undefined) return false;
      await redis.hset(`session:${id}`, { ...fields, [field]: value });
      return true;
    },
  },
  async (lab, update) => {
    const { redis, size } = lab;
    const ids: string[] = [];
    let broken = 0;
    await lab.loadAndKill(lab.id, async (index) => {
      const id = await session.logIn(redis, `user-${index}`);
      ids.push(id);
      await update(redis, id, 'page', 'home');
      if ((await session.read(redis, id))?.page !== 'home') broken++;
      await Promise.all([update(redis, id, 'page', 'cart'), session.logOut(redis, id)]);
    });
    if (broken > 0) return noneOf(broken, size, 'lost a change');
    return noneOf(await countOf(size, async (at) => (await session.read(redis, ids[at] ?? '')) !== null), size, 'returned');
  },
);

export const jwtDenyList = trial(
  {
    name: 'jwt-deny-list',
    promise: 'a revoked token stays refused',
    mistake: 'one set with one TTL',
    correct: denyList,
    naive: {
      revoke: async (redis, token) => {
        await redis.sadd('revoked', token.jti);
        await redis.pexpireat('revoked', Math.ceil(token.exp * 1000));
      },
      isRevoked: async (redis, token) => (await redis.sismember('revoked', token.jti)) === 1,
    },
  },
  async (lab, list) => {
    const { redis, size } = lab;
    const exp = Date.now() / 1000 + 3600;
    const token = (index: number) => ({ jti: `${lab.id}:${index}`, exp });
    await lab.loadAndKill(lab.id, (index) => list.revoke(redis, token(index)));
    const expiring = { jti: randomUUID(), exp: Date.now() / 1000 + 0.05 };
    await list.revoke(redis, expiring, 0);
    await until('an expired token leaves the list', async () => !(await list.isRevoked(redis, expiring)));
    return noneOf(await countOf(size, async (index) => !(await list.isRevoked(redis, token(index)))), size, 'accepted');
  },
);

export const oneTimePassword = trial(
  {
    name: 'one-time-password',
    promise: 'five attempts, one use',
    mistake: 'read the count, compare, then HINCRBY',
    correct: { issue: otp.issue, verify: otp.verify },
    naive: {
      issue: async (redis, _, user) => {
        await redis.hset(`otp:${user}`, { code: '123456', attempts: 0 });
        return '123456';
      },
      verify: async (redis, _, user, guess) => {
        const { code, attempts } = await redis.hgetall(`otp:${user}`);
        if (code === undefined) return 'expired';
        if (Number(attempts) >= otp.ATTEMPTS_MAX) return 'locked';
        await (code === guess ? redis.del(`otp:${user}`) : redis.hincrby(`otp:${user}`, 'attempts', 1));
        return code === guess ? 'accepted' : 'wrong';
      },
    },
  },
  async (lab, { issue, verify }) => {
    const { redis, size } = lab;
    const secret = randomUUID();
    let abused = 0;
    let logins = 0;
    await lab.loadAndKill(lab.id, async (index) => {
      const user = `${lab.id}:${index}`;
      await issue(redis, secret, user);
      const compared = await countOf(12, async (at) => (await verify(redis, secret, user, `guess-${at}`)) === 'wrong');
      const code = await issue(redis, secret, user);
      const accepted = await countOf(3, async () => (await verify(redis, secret, user, code)) === 'accepted');
      logins += accepted;
      if (compared > otp.ATTEMPTS_MAX || accepted > 1) abused++;
    });
    // Only the logins that were under way at the kill may fail.
    if (logins < size * 0.75) return noneOf(size - logins, size, 'right codes refused');
    return noneOf(abused, size, 'over a limit');
  },
);
