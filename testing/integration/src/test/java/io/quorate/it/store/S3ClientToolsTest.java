// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs common S3 clients against the embedded S3 server. Run it with {@code external.sh tools},
 * which installs them.
 */
@Tag("external")
@Timeout(600)
final class S3ClientToolsTest {
  /** An object size for which every tool uses a multipart upload. */
  private static final int LARGE_BYTES = 40_000_000;

  @TempDir Path temporary;

  @AutoClose private S3Endpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    endpoint = S3Endpoint.start(S3Endpoint.Options.DEFAULT.withFolder(temporary.resolve("s3")));
    Path tree = Files.createDirectories(temporary.resolve("tree/sub folder"));
    Files.writeString(tree.resolve("Grüße & +.html"), "<p>");
    Files.writeString(temporary.resolve("tree/a.txt"), "hello");
    byte[] large = new byte[LARGE_BYTES];
    new Random(1).nextBytes(large);
    Files.write(temporary.resolve("tree/large"), large);
  }

  /** Runs a script in the temporary directory and returns its output. Fails on the first error. */
  private String run(String script) {
    return TestProcess.command("bash", "-euo", "pipefail", "-c", script)
        .directory(temporary)
        .unset("RCLONE_.*")
        .set("AWS_ENDPOINT_URL", endpoint.uri().toString())
        .set("AWS_DEFAULT_REGION", "us-east-1")
        .set("AWS_CONFIG_FILE", "/dev/null")
        .set("NO_PROXY", "127.0.0.1")
        .set("LC_ALL", "C.UTF-8")
        .set("U", endpoint.uri().toString())
        .mergeOutput()
        .timeout(Duration.ofMinutes(5))
        .run();
  }

  @Test
  void aws() throws Exception {
    String output =
        run(
            """
            s3() { aws --endpoint-url "$U" s3 "$@"; }
            s3 mb s3://album
            s3 sync tree s3://album/tree
            echo "again: $(s3 sync tree s3://album/tree)."
            s3 ls s3://album/tree/
            s3 ls --recursive --summarize s3://album
            s3 cp s3://album/tree/large s3://album/copy
            s3 mv s3://album/copy s3://album/moved
            s3 cp s3://album/moved moved
            cmp moved tree/large
            s3 sync s3://album/tree back
            diff -r tree back
            curl -sSf "$(s3 presign s3://album/tree/a.txt)"; echo
            echo piped | s3 cp - s3://album/piped
            s3 cp s3://album/piped -
            s3 rb s3://album && exit 9
            s3 rm s3://album/piped
            s3 rm --recursive s3://album/tree
            s3 ls
            s3 rb --force s3://album
            echo "left: $(s3 ls)."
            """);
    assertThat(output)
        .contains("again: .", "PRE sub folder/", "Total Objects: 3", "hello\n", "BucketNotEmpty")
        .containsPattern("(?m)^piped$")
        .containsPattern("(?m) album$")
        .contains("left: .");
  }

  @Test
  void boto3() throws Exception {
    Files.writeString(
        temporary.resolve("test.py"),
        """
        import boto3, os, filecmp
        from botocore.exceptions import ClientError
        s3 = boto3.client('s3', endpoint_url=os.environ['U'])
        s3.create_bucket(Bucket='album')
        s3.upload_file('tree/large', 'album', 'large',
                       ExtraArgs={'ContentType': 'image/png', 'Metadata': {'colour': 'red'}})
        s3.download_file('album', 'large', 'large')
        assert filecmp.cmp('tree/large', 'large', shallow=False)
        s3.copy({'Bucket': 'album', 'Key': 'large'}, 'album', 'parts')
        s3.copy_object(Bucket='album', Key='copy', CopySource='album/large')
        head = s3.head_object(Bucket='album', Key='copy')
        assert head['ContentType'] == 'image/png' and head['Metadata'] == {'colour': 'red'}, head
        for i in range(5):
            s3.put_object(Bucket='album', Key=f'page/{i}', Body=b'x')
        for list in ('list_objects', 'list_objects_v2'):
            pages = s3.get_paginator(list).paginate(
                Bucket='album', Prefix='page/', PaginationConfig={'PageSize': 2})
            assert [o['Key'] for p in pages for o in p['Contents']] == [f'page/{i}' for i in range(5)]
        try:
            s3.get_object(Bucket='album', Key='none')
            assert False
        except s3.exceptions.NoSuchKey:
            pass
        try:
            s3.put_bucket_versioning(Bucket='album', VersioningConfiguration={'Status': 'Enabled'})
            assert False
        except ClientError as e:
            assert e.response['Error']['Code'] == 'NotImplemented'
        boto3.resource('s3', endpoint_url=os.environ['U']).Bucket('album').objects.all().delete()
        s3.delete_bucket(Bucket='album')
        print('left:', s3.list_buckets()['Buckets'])
        """);
    assertThat(run("/usr/bin/python3 test.py")).contains("left: []");
  }

  @Test
  void s3cmd() throws Exception {
    String output =
        run(
            """
            s3() {
              s3cmd --config=/dev/null --access_key=any --secret_key=any --no-ssl --no-progress \\
                --host="${U#http://}" --host-bucket="${U#http://}" "$@"
            }
            s3 mb s3://album
            s3 sync tree/ s3://album/tree/
            echo "again: $(s3 sync tree/ s3://album/tree/)."
            s3 ls -r s3://album
            s3 info s3://album/tree/large
            s3 cp s3://album/tree/large s3://album/copy
            s3 mv s3://album/copy s3://album/moved
            s3 get s3://album/moved moved
            cmp moved tree/large
            mkdir back
            s3 sync s3://album/tree/ back/
            diff -r tree back
            curl -sSf "$(s3 signurl s3://album/tree/a.txt +60)"; echo
            s3 del s3://album/moved
            s3 rb --recursive --force s3://album
            echo "left: $(s3 ls)."
            """);
    assertThat(output)
        .contains("again: .", "s3://album/tree/sub folder/Grüße & +.html", "hello\n", "left: .")
        .containsPattern("MIME type: +application/octet-stream");
  }

  @Test
  void rclone() throws Exception {
    List<String> settings =
        List.of(
            "provider=Other",
            "access_key_id=any",
            "secret_access_key=any",
            "endpoint='" + endpoint.uri() + "'");
    String output =
        run(
            """
            r() { rclone --config=/dev/null --s3-upload-cutoff=10M --s3-chunk-size=5M "$@"; }
            S=":s3,%s:"
            r mkdir "${S}album"
            r sync tree "${S}album/tree"
            r -v sync tree "${S}album/tree"
            r check --download tree "${S}album/tree"
            r check tree "${S}album/tree"
            r lsf -R "${S}album"
            r copyto "${S}album/tree/large" "${S}album/copy"
            r moveto "${S}album/copy" "${S}album/moved"
            r copy "${S}album/tree" back
            diff -r tree back
            r cat "${S}album/tree/a.txt"; echo
            r deletefile "${S}album/moved"
            r purge "${S}album"
            echo "left: $(r lsd "$S")."
            """
                .formatted(String.join(",", settings)));
    assertThat(output)
        .contains("nothing to transfer", "tree/sub folder/Grüße & +.html", "hello\n", "left: .");
  }
}
