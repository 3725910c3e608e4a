//! The encoding DELTA_BINARY_PACKED, as far as its length goes.

use crate::error::{damaged, Result};
use crate::thrift::Thrift;

/// Checks that the numbers at the beginning of the bytes are no more than `count_max`, and returns
/// where they end.
pub fn check(bytes: &[u8], count_max: usize) -> Result<usize> {
    let too_long = || damaged("a page has more values than it says");
    // Its integers are written as Thrift's are.
    let mut reader = Thrift::new(bytes);
    let block_size = reader.varint()?;
    let miniblock_count = reader.varint()?;
    let count = reader.varint()?;
    reader.int()?;
    if count > count_max as u64 {
        return Err(too_long());
    }
    if miniblock_count == 0 || miniblock_count > block_size || block_size > 1 << 20 {
        return Err(damaged("a page has blocks that are out of range"));
    }
    let miniblock_size = block_size / miniblock_count;
    let mut left = count.saturating_sub(1);
    while left > 0 {
        reader.int()?;
        let widths = reader.bytes(miniblock_count)?;
        for &width in widths {
            if left == 0 {
                break;
            }
            reader.bytes(u64::from(width) * miniblock_size / 8)?;
            left = left.saturating_sub(miniblock_size);
        }
    }
    Ok(reader.position())
}
