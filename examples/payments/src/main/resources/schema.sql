-- SPDX-License-Identifier: Apache-2.0
-- The ledger. It is the source of truth: its constraints hold even if Dunlin loses everything.

CREATE TABLE accounts (
  id    bigint PRIMARY KEY,
  cents bigint NOT NULL CHECK (cents >= 0)
) WITH (fillfactor = 70);

-- A booked row is both the debit of the payer and the credit of the payee.
CREATE TABLE payments (
  payer  bigint  NOT NULL,
  key    text    NOT NULL,
  payee  bigint  NOT NULL,
  cents  bigint  NOT NULL CHECK (cents > 0),
  id     uuid    NOT NULL,
  booked boolean NOT NULL,
  PRIMARY KEY (payer, key)
);

-- Events that Kafka may not have yet. They are written in the transaction of their payment.
CREATE TABLE outbox (
  position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  payer    bigint NOT NULL,
  event    text   NOT NULL
);

-- Example.ACCOUNTS and Example.OPENING_CENTS have the same numbers.
INSERT INTO accounts SELECT id, 1000000 FROM generate_series(1, 100000) AS id;
