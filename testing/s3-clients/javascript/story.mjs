// The AWS SDK for JavaScript with its default settings: streams, uploads in parts, pages and presigned links.

import assert from "node:assert/strict";
import { createReadStream } from "node:fs";
import { mkdir, readdir, readFile, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { env } from "node:process";
import * as s3 from "@aws-sdk/client-s3";
import { Upload } from "@aws-sdk/lib-storage";
import { getSignedUrl } from "@aws-sdk/s3-request-presigner";

const Bucket = "javascript";
const [one, two, three] = [env.ENDPOINT_1, env.ENDPOINT_2, env.ENDPOINT_3].map(
  (endpoint) => new s3.S3Client({ endpoint, forcePathStyle: true, maxAttempts: 1 }),
);

await one.send(new s3.CreateBucketCommand({ Bucket }));
for (const Key of await readdir(env.TREE, { recursive: true })) {
  const file = path.join(env.TREE, Key);
  if ((await stat(file)).isFile()) {
    await one.send(new s3.PutObjectCommand({ Bucket, Key, Body: createReadStream(file) }));
  }
}

const Objects = [{ Key: "parts" }];
for await (const page of s3.paginateListObjectsV2({ client: two, pageSize: 4 }, { Bucket })) {
  for (const { Key } of page.Contents) {
    const file = path.join("back", Key);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, (await three.send(new s3.GetObjectCommand({ Bucket, Key }))).Body);
    Objects.push({ Key });
  }
}

const large = path.join(env.TREE, "large");
const parts = { Bucket, Key: "parts" };
const upload = await new Upload({ client: two, params: { ...parts, Body: createReadStream(large) } }).done();
assert.match(upload.ETag, /-3"$/);
const link = await getSignedUrl(three, new s3.GetObjectCommand(parts));
assert.ok((await readFile(large)).equals(new Uint8Array(await (await fetch(link)).arrayBuffer())));

await two.send(new s3.DeleteObjectsCommand({ Bucket, Delete: { Objects } }));
await assert.rejects(one.send(new s3.GetObjectCommand(parts)), { name: "NoSuchKey" });
await three.send(new s3.DeleteBucketCommand({ Bucket }));
