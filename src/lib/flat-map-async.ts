/** Works like `flatMap` for an asynchronous function, which it calls for all items in parallel. */
export async function flatMapAsync<Item, Mapped>(
  items: readonly Item[],
  map: (item: Item) => Promise<readonly Mapped[]>,
): Promise<Mapped[]> {
  return (await Promise.all(items.map(map))).flat();
}
