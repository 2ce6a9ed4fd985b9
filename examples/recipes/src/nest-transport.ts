// SPDX-License-Identifier: Apache-2.0
// NestJS microservices over the Redis transport, unchanged.
//
// Keys: none. The transport uses PUBLISH and SUBSCRIBE on a plain connection. A cluster forwards such
// messages to all nodes, so callers and services may connect to any node. They do not move to
// another node when theirs fails: give them an address that does, such as a Kubernetes Service.
//
// Promise: a call returns the service's reply or throws. Pub/sub stores nothing, so a message is lost
// while the service is down. `emit` does not notice that; `send` with a timeout and retries does.
// Every running instance of the service gets every message, so handlers must be idempotent.
//
// Lossless mode: makes no difference.
import 'reflect-metadata';
import { Controller, Inject, Module, type INestMicroservice } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientProxyFactory, MessagePattern, Transport, type ClientProxy, type RedisOptions } from '@nestjs/microservices';
import { firstValueFrom, retry, timeout } from 'rxjs';

export const PATTERN = 'order.confirm';
const CONFIRMED = Symbol('confirmed orders');

@Controller()
class OrdersController {
  constructor(@Inject(CONFIRMED) private readonly confirmed: Set<string>) {}

  @MessagePattern(PATTERN)
  confirm(order: string): string {
    this.confirmed.add(order);
    return `confirmed ${order}`;
  }
}

@Module({ controllers: [OrdersController] })
class OrdersModule {}

const transport = (host: string, port: number): RedisOptions => ({
  transport: Transport.REDIS,
  options: { host, port, retryAttempts: 30, retryDelay: 1000 },
});

/** `confirmed` stands for the service's database. */
export async function startService(host: string, port: number, confirmed: Set<string>): Promise<INestMicroservice> {
  const module = { module: OrdersModule, providers: [{ provide: CONFIRMED, useValue: confirmed }] };
  const service = await NestFactory.createMicroservice(module, { ...transport(host, port), logger: ['error'] });
  await service.listen();
  return service;
}

export function createClient(host: string, port: number): ClientProxy {
  return ClientProxyFactory.create(transport(host, port));
}

export async function confirm(client: ClientProxy, order: string): Promise<string> {
  return firstValueFrom(client.send<string>(PATTERN, order).pipe(timeout(1000), retry(30)));
}
