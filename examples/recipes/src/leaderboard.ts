// SPDX-License-Identifier: Apache-2.0
// A leaderboard of best scores.
//
// Keys: `board:NAME` is a sorted set of players. For a weekly board, put the week into NAME.
//
// Promise: the board has each player's best score, in whatever order and however often scores arrive.
// Players with equal scores have the same rank.
//
// Lossless mode: not needed, if the scores are stored elsewhere too. Submit the last ones again after
// a failover.
import type { Cluster } from 'ioredis';

const RANK = `
local score = redis.call('ZSCORE', KEYS[1], ARGV[1])
return score and redis.call('ZCOUNT', KEYS[1], '(' .. score, '+inf') + 1`;

// A script's reply has the same shape in RESP2 and RESP3.
const TOP = `return redis.call('ZRANGE', KEYS[1], 0, ARGV[1] - 1, 'REV', 'WITHSCORES')`;

export async function submit(redis: Cluster, board: string, player: string, score: number): Promise<void> {
  await redis.zadd(`board:${board}`, 'GT', score, player);
}

/** The best player has rank 1. Returns null for a player without a score. */
export async function rank(redis: Cluster, board: string, player: string): Promise<number | null> {
  return (await redis.eval(RANK, 1, `board:${board}`, player)) as number | null;
}

/** Returns players and their scores, the best first. `count` must be 1 or more. */
export async function top(redis: Cluster, board: string, count: number): Promise<[string, number][]> {
  const flat = (await redis.eval(TOP, 1, `board:${board}`, count)) as string[];
  return flat.flatMap<[string, number]>((player, at) => (at % 2 === 0 ? [[player, Number(flat[at + 1])]] : []));
}
