create table orders (id bigint primary key);
create table outbox (id bigint primary key, locked_until timestamptz not null default '-infinity');
create table ledger (id bigint not null);
