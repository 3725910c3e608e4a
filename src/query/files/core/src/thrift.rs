//! As much of Thrift's compact protocol as page headers take, and a check of the footer.
//!
//! The library reserves room for as many elements as a list claims to have. Where that fails, the
//! process ends: so lists are compared with the bytes that are there before the library sees them.

use crate::error::{damaged, unsupported, Result};

/// The nesting of a footer is that of Thrift's structs, which is fixed: this is more.
const DEPTH_MAX: usize = 32;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    True,
    False,
    Byte,
    Int,
    Double,
    Binary,
    List,
    Map,
    Struct,
}

impl Kind {
    fn of(code: u8) -> Result<Kind> {
        Ok(match code {
            1 => Kind::True,
            2 => Kind::False,
            3 => Kind::Byte,
            4..=6 => Kind::Int,
            7 => Kind::Double,
            8 => Kind::Binary,
            9 | 10 => Kind::List,
            11 => Kind::Map,
            12 => Kind::Struct,
            _ => return Err(damaged("its metadata has an unknown type")),
        })
    }
}

pub struct Thrift<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> Thrift<'a> {
    pub fn new(bytes: &'a [u8]) -> Thrift<'a> {
        Thrift { bytes, at: 0 }
    }

    /// How many bytes have been read.
    pub fn position(&self) -> usize {
        self.at
    }

    pub fn bytes(&mut self, count: u64) -> Result<&'a [u8]> {
        if count > (self.bytes.len() - self.at) as u64 {
            return Err(damaged("a part of it ends too early"));
        }
        let begin = self.at;
        self.at += count as usize;
        Ok(&self.bytes[begin..self.at])
    }

    fn take(&mut self, count: u64) -> Result<()> {
        self.bytes(count).map(|_| ())
    }

    fn byte(&mut self) -> Result<u8> {
        self.take(1)?;
        Ok(self.bytes[self.at - 1])
    }

    pub fn varint(&mut self) -> Result<u64> {
        let mut value = 0;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            value |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Ok(value);
            }
        }
        Err(damaged("its metadata has a number that is too long"))
    }

    pub fn int(&mut self) -> Result<i64> {
        let value = self.varint()?;
        Ok((value >> 1) as i64 ^ -((value & 1) as i64))
    }

    /// The id and kind of a struct's next field; nothing at its end. `last`: the id before, at first
    /// 0.
    pub fn field(&mut self, last: &mut i64) -> Result<Option<Kind>> {
        let head = self.byte()?;
        if head == 0 {
            return Ok(None);
        }
        *last = match head >> 4 {
            0 => self.int()?,
            delta => *last + i64::from(delta),
        };
        Kind::of(head & 0x0f).map(Some)
    }

    pub fn skip(&mut self, kind: Kind) -> Result<()> {
        self.skip_at(kind, 0)
    }

    fn skip_at(&mut self, kind: Kind, depth: usize) -> Result<()> {
        if depth > DEPTH_MAX {
            return Err(damaged("its metadata is nested too deeply"));
        }
        match kind {
            Kind::True | Kind::False => Ok(()),
            Kind::Byte => self.take(1),
            Kind::Int => self.varint().map(|_| ()),
            Kind::Double => self.take(8),
            Kind::Binary => {
                let count = self.varint()?;
                self.take(count)
            }
            Kind::List => {
                let (code, count) = self.list()?;
                self.elements(&[code], count, depth)
            }
            Kind::Map => match self.varint()? {
                0 => Ok(()),
                count => {
                    let kinds = self.byte()?;
                    self.elements(&[kinds >> 4, kinds & 0x0f], count, depth)
                }
            },
            Kind::Struct => {
                let mut id = 0;
                while let Some(kind) = self.field(&mut id)? {
                    self.skip_at(kind, depth + 1)?;
                }
                Ok(())
            }
        }
    }

    /// The beginning of a list: the code of its elements' kind, and how many there are.
    fn list(&mut self) -> Result<(u8, u64)> {
        let head = self.byte()?;
        let count = match head >> 4 {
            15 => self.varint()?,
            count => u64::from(count),
        };
        Ok((head & 0x0f, count))
    }

    fn elements(&mut self, codes: &[u8], count: u64, depth: usize) -> Result<()> {
        // Each takes a byte at least.
        if count > (self.bytes.len() - self.at) as u64 {
            return Err(damaged(
                "its metadata has a list that is longer than itself",
            ));
        }
        for _ in 0..count {
            for &code in codes {
                match Kind::of(code)? {
                    // In a list, a boolean is a byte.
                    Kind::True | Kind::False => self.take(1)?,
                    kind => self.skip_at(kind, depth + 1)?,
                }
            }
        }
        Ok(())
    }
}

/// Columns within columns. The library calls itself for each level.
const COLUMN_DEPTH_MAX: usize = 100;

/// Whether the library may read these bytes as a footer.
pub fn check_footer(bytes: &[u8]) -> Result<()> {
    const SCHEMA: i64 = 2;
    Thrift::new(bytes).skip(Kind::Struct)?;
    let mut footer = Thrift::new(bytes);
    let mut id = 0;
    while let Some(kind) = footer.field(&mut id)? {
        if id == SCHEMA && kind == Kind::List {
            check_depth(&mut footer)?;
        } else {
            footer.skip(kind)?;
        }
    }
    Ok(())
}

/// The schema is a list: each group of columns comes before its members and has their number.
fn check_depth(schema: &mut Thrift) -> Result<()> {
    const MEMBER_COUNT: i64 = 5;
    let mut members_left: Vec<i64> = Vec::new();
    let (_, count) = schema.list()?;
    for _ in 0..count {
        while members_left.last() == Some(&0) {
            members_left.pop();
        }
        if let Some(left) = members_left.last_mut() {
            *left -= 1;
        }
        let mut id = 0;
        while let Some(kind) = schema.field(&mut id)? {
            if id != MEMBER_COUNT || kind != Kind::Int {
                schema.skip(kind)?;
                continue;
            }
            let member_count = schema.int()?;
            if member_count > 0 {
                members_left.push(member_count);
            }
        }
        if members_left.len() > COLUMN_DEPTH_MAX {
            return Err(unsupported("its columns are nested too deeply".to_string()));
        }
    }
    Ok(())
}
